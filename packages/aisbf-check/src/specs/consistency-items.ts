import type { Cluster, ConsistencyItem } from '../cluster-file/cluster.js';
import { toJson } from '../engine/json.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { memoizePerObject } from '../model/once.js';
import { type Assertion, NOBODY, type ShortForm, type SourceLocation, type Spec, WHOLE_BODY } from '../model/spec.js';
import { writingKeywordIn } from '../model/sql-text.js';
import { consistencySpecName } from './short-forms.js';

/** An item has no position if a program built it, or if an older version recorded it. */
const NO_POSITION: SourceLocation = { line: 0, column: 0, text: '' };

/** Returns the path of an item's request as a spec writes it. An item may also write `{username}` with single braces. */
export const pathOfItem = ({ request }: Pick<ConsistencyItem, 'request'>): string =>
  request.replace(/^GET\s+/, '').replace(/(?<!\{)\{username\}/g, '{{username}}');

/** Returns why the statement of an item is never sent, or undefined if it only reads. */
export function whyStatementIsNotSent({ sql = '' }: ConsistencyItem): string | undefined {
  const keyword = writingKeywordIn(sql);
  return keyword && `is not sent, because it must only read; remove ${keyword}`;
}

function specOfItem(item: ConsistencyItem, form: ShortForm | undefined): Spec {
  const { id, as = NOBODY, project: expression = WHOLE_BODY, value, sql: statement } = item;
  const { file = '', at = NO_POSITION, keys = {}, warnings } = form ?? {};
  const positionOf = (...names: readonly (keyof ConsistencyItem)[]): SourceLocation => names.map((name) => keys[name]).find(Boolean) ?? at;
  const expect: Assertion[] = [];
  if (value !== undefined) expect.push({ kind: 'json', expression, matcher: { equals: toJson(value) }, at: positionOf('value') });
  // An item that demands the rows of such a statement does not run at all.
  const isIgnored = item.expect !== 'rows' && whyStatementIsNotSent(item) !== undefined;
  if (statement !== undefined && !isIgnored) expect.push({ kind: 'sameAsRows', expression, statement, at: positionOf('sql') });
  // Nodes that all have the declared value also agree.
  if (expect.length === 0) expect.push({ kind: 'sameOnAllNodes', expression, at: positionOf('expect', 'project', 'request') });
  const action = { kind: 'request', method: 'GET', path: pathOfItem(item) } as const;
  return {
    name: consistencySpecName(id),
    itemId: id,
    file,
    at,
    identities: [as],
    on: 'nodes',
    steps: [{ action, effect: 'read', on: 'same', expect, captures: [], at: positionOf('request') }],
    cleanup: [],
    tags: [],
    severity: 'error',
    ...(item.mayFreezeConfig !== false && { mayFreezeConfig: true }),
    ...omitUndefined({ warnings }),
  };
}

/** Returns the spec of each `consistency` item, by the id of the item. */
export const specsOfItems = memoizePerObject(({ consistency, shortForms = [] }: Cluster): ReadonlyMap<string, Spec> => {
  const forms = new Map(shortForms.map((form) => [form.name, form]));
  return new Map(consistency.map((item) => [item.id, specOfItem(item, forms.get(consistencySpecName(item.id)))]));
});
