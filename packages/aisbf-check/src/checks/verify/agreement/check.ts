import { acceptLine } from '../../../cluster-file/acceptances.js';
import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import type { SkipReason } from '../../../engine/declare.js';
import { toJson } from '../../../engine/json.js';
import { attempt, type Judging, observe, together } from '../../../engine/judging.js';
import { globalIdentities, probedNodes } from '../../../engine/nodes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail, notEvaluated, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import { alignWithRows } from '../../../engine/row-shape.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { memoizePerObject } from '../../../model/once.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { comparisonOf, judgeAgainstExpected, judgeAgainstMajority, type NodeItemValue, type NodeValue } from './compare.js';
import { entriesToAccept } from './intended-differences.js';
import type { AgreementItem } from './items.js';
import type { AgreementKind } from './kind.js';
import { type ItemOnNode, itemValue } from './value.js';

function* judgeRows(
  ctx: CheckContext,
  { item: { sql, id }, params = [] }: AgreementItem,
  nodeValue: NodeItemValue,
): Judging<TestResult<AgreementKind>> {
  if (ctx.cluster.mysql === undefined || sql === undefined)
    return skippedForMissingSetting('mysql', `${id} is compared with rows, and no MySQL is declared`);
  const request = sqlRequest({ title: `rows of ${id}`, sql, params });
  const { outcome } = yield* observe(request);
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) return noResponse;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql')
    return unknown('inconclusive', 'the query has no rows to compare with', [request.key], { item: id, because: 'foreign-answer' });
  const { value, rows } = alignWithRows(nodeValue.value, outcome.answer.rows);
  return judgeAgainstExpected({ ...nodeValue, value, evidence: [...nodeValue.evidence, request.key] }, rows, 'its rows in the database');
}

export interface AgreementOptions {
  readonly id: string;
  readonly title: string;
  readonly items: (ctx: CheckContext) => readonly AgreementItem[];
  /** The reason why the check does not apply if there are no items. */
  readonly noItemsReason: SkipReason | string;
  /** If true, each test case includes the identity that sends the request. */
  readonly namesReader?: boolean;
}

/** Builds a check that reads items from every node and compares them: between nodes, with a declared value, or with database rows. */
export function agreementCheck({ id, title, items, noItemsReason, namesReader = false }: AgreementOptions): Check<AgreementKind> {
  // A single node cannot be compared with other nodes, but it can be compared with declared values and rows.
  const applicableItems = memoizePerObject((ctx: CheckContext) =>
    items(ctx).filter(({ item }) => item.expect !== 'agree' || probedNodes(ctx.cluster).length > 1),
  );
  const itemsById = memoizePerObject((ctx: CheckContext) => new Map(applicableItems(ctx).map((entry) => [entry.item.id, entry])));

  const readValue = sharedAcrossCases(({ node, agreementItem: { item } }: ItemOnNode) => `${node}\n${item.id}`, itemValue);
  const compareAcrossNodes = sharedAcrossCases(
    ({ item }: AgreementItem) => item.id,
    function* (ctx, agreementItem) {
      const reads = probedNodes(ctx.cluster).map(function* ({ id: node }): Judging<NodeValue> {
        return { node, read: yield* attempt(readValue(ctx, { node, agreementItem })) };
      });
      return yield* comparisonOf(ctx, agreementItem, yield* together(reads));
    },
  );

  function* judgeItem({ node = '', part = '' }: TestCase, ctx: CheckContext): Judging<TestResult<AgreementKind>> {
    const agreementItem = itemsById(ctx).get(part);
    if (agreementItem === undefined) return notEvaluated('withheld', `${part} of ${node} was not requested`, [], { because: 'not-asked' });
    const { item } = agreementItem;
    const read = yield* attempt(readValue(ctx, { node, agreementItem }));
    if (read.kind === 'ended') {
      const { verdict: unread } = read;
      return { ...unread, data: { ...unread.data, item: item.id } };
    }
    const { value, evidence } = read.value;
    const nodeValue: NodeItemValue = { item: item.id, node, value, evidence };
    if (nodeValue.value === null && item.expect !== 'equal')
      return fail('empty', `${node} has nothing to compare for ${item.id}`, nodeValue.evidence, { item: item.id });
    if (item.expect === 'equal') return judgeAgainstExpected(nodeValue, toJson(item.value), 'the declared value');
    if (item.expect === 'rows') return yield* judgeRows(ctx, agreementItem, nodeValue);
    const comparison = yield* compareAcrossNodes(ctx, agreementItem);
    const result = judgeAgainstMajority(nodeValue, comparison);
    const toAccept =
      result.status === 'fail' ? entriesToAccept(ctx.cluster, agreementItem, nodeValue, comparison.groups[0]?.value ?? null) : [];
    return toAccept.length === 0 ? result : { ...result, data: { ...result.data, acceptLines: toAccept.map(acceptLine) } };
  }

  return defineCheck({
    id,
    title,
    layer: 'node',
    severity: 'error',
    version: 1,
    notApplicable(ctx) {
      if (items(ctx).length === 0) return noItemsReason;
      if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
      return applicableItems(ctx).length === 0 ? 'a comparison needs two nodes, and only one is probed' : undefined;
    },
    needs: () => [[]],
    cells: (ctx) =>
      probedNodes(ctx.cluster).flatMap((node) =>
        applicableItems(ctx).map(({ item, reader }) => ({
          check: id,
          node: node.id,
          ...(namesReader && reader.kind === 'identity' ? { identity: reader.id } : {}),
          part: item.id,
        })),
      ),
    // The test cases of one item share their cost. Every node gets 1 request for the item and 1 for each global token. MySQL may get 1 query.
    sharesCost: ({ part }) => part,
    worstCase: (_test, ctx) => ({
      requests: probedNodes(ctx.cluster).length * (1 + globalIdentities(ctx.cluster).length) + 1,
      completions: 0,
    }),
    judge: judgeItem,
  });
}
