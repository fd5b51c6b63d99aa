import { isList, isMap, nodesOf, plural, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Json } from '../../model/test-result.js';
import { whichChatsFail } from '../describe/in-common.js';
import { errorsInTheirWords } from '../describe/in-their-words.js';
import { inFull } from '../describe/suspect-names.js';
import { failedLookUps } from '../facts/look-ups.js';
import type { Fact } from '../findings/catalogue-entry.js';
import { fieldNamed } from './fields.js';
import { holds, named, select } from './phrase.js';
import type { Match } from './scopes.js';

/** Placeholders that stand for all test cases together, or for the run. */
const TOTALS: Readonly<Record<string, (view: RunView, cases: readonly JudgedCase[]) => readonly Json[]>> = {
  cases: (_, cases) => [cases.length],
  responses: errorsInTheirWords,
  whichChatsFail,
  everyNode: nodesOf,
  unprobedNeighbours: ({ ctx }) => ctx.cluster.neighbours.filter(({ probe }) => probe === undefined).map(({ name }) => name),
  failedLookUps(view) {
    const cases = failedLookUps(view);
    if (cases.length === 0) return ['no request of this run failed for it'];
    const nodes = unique(cases.flatMap(({ cell }) => cell.node ?? [])).join(', ');
    return [`${plural(cases.length, 'request')} for which a node needs its database failed, on ${nodes}`];
  },
};

function itemsOf(value: Json): readonly string[] {
  if (isList(value)) return value.flatMap(itemsOf);
  return isMap(value) ? Object.entries(value).map(([key, inner]) => `${key} (${itemsOf(inner).join(', ')})`) : [String(value)];
}

const distinct = (values: readonly Json[]): readonly string[] => unique(itemsOf(values));
const highest = (values: readonly Json[]): number => values.reduce<number>((most, one) => Math.max(most, Number(one)), 0);
const counted = (count: number, noun: string): string => (noun === '' ? String(count) : plural(count, noun));

/** `{field|FORMAT argument}` */
export const FORMATS: Readonly<Record<string, (values: readonly Json[], argument: string) => string>> = {
  list: (values) => distinct(values).join(', '),
  all: (values) => itemsOf(values).join(', '),
  and: (values) => inFull(distinct(values)),
  sentences: (values) => distinct(values).join('; '),
  words: (values) => distinct(values).join(', ').replaceAll('-', ' '),
  first: ([first]) => (isMap(first) ? (Object.keys(first)[0] ?? '') : String(first)),
  keys: (values) => distinct(values.filter(isMap).flatMap(Object.keys)).join(', '),
  /** In percent: with a larger share, one of so many requests would have met it in 95 % of runs. */
  unseenShare: (values) => String(Math.ceil(100 * (1 - 0.05 ** (1 / Math.max(1, highest(values)))))),
  number: (values, noun) => counted(highest(values), noun),
  least: (values) => String(Math.min(...values.map(Number))),
  count: (values, noun) => counted(distinct(values).length, noun),
  seconds: (values, digits) => (digits === '' ? String(highest(values) / 1000) : (highest(values) / 1000).toFixed(Number(digits))),
};

export const PLACEHOLDER = /\{([\w./]+)(?:\|(\w+) ?([^}]*))?\}/g;

/** Fills a template with what these test cases say. Undefined if they lack a value. */
export function filled(template: string, view: RunView, cases: readonly JudgedCase[]): string | undefined {
  let isComplete = true;
  const text = template.replace(PLACEHOLDER, (_, path: string, format: string = 'list', argument: string = '') => {
    const field = fieldNamed(path);
    const values = TOTALS[path]?.(view, cases) ?? cases.flatMap((testCase) => field(testCase, view) ?? []);
    isComplete &&= itemsOf(values).length > 0;
    return named(FORMATS, format)(values, argument);
  });
  return isComplete ? text : undefined;
}

/** A test case for each entry of a map or list in its data, which has the entry's fields and its `key`. */
function entriesOf(view: RunView, testCase: JudgedCase, path: string): readonly JudgedCase[] {
  const entries = fieldNamed(path)(testCase, view);
  return Object.entries(isMap(entries) || isList(entries) ? entries : {}).map(([key, value]) => ({
    ...testCase,
    verdict: { ...testCase.verdict, data: { key, ...(isMap(value) ? value : { value }) } },
  }));
}

/** The lines of evidence that one fact of a page gives. */
export function linesOf(match: Match, fact: Fact): readonly string[] {
  if (typeof fact === 'string') return linesOf(match, { say: fact });
  if (!holds(match, fact, 'failures')) return [];
  const { view } = match;
  const { say, each, entries, most } = fact;
  const selected = fact.of === undefined ? match.failures : select(match, fact.of, 'failures');
  const cases = entries === undefined ? selected : selected.flatMap((testCase) => entriesOf(view, testCase, entries));
  const together = say === undefined || cases.length === 0 ? [] : [filled(say, view, cases)];
  const lines = unique(
    [...together, ...(each === undefined ? [] : cases.map((testCase) => filled(each, view, [testCase])))].flatMap((line) => line ?? []),
  );
  return lines.length === 0 && fact.else !== undefined ? linesOf(match, fact.else) : lines.slice(0, most);
}
