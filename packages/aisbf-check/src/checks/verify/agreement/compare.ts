import stringify from 'fast-json-stable-stringify';
import type { CheckContext } from '../../../engine/check.js';
import { type Comparison, compareValues } from '../../../engine/compare-values.js';
import type { Reading } from '../../../engine/endpoint.js';
import type { Attempt, Judging } from '../../../engine/judging.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { containsAll, structuralDiff } from '../../../engine/structural-diff.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import type { Json, TestResult } from '../../../model/test-result.js';
import { identifyNodeProcesses } from '../../audit/separate-processes/separations.js';
import { withoutIntendedDifferences } from './intended-differences.js';
import type { AgreementItem } from './items.js';
import type { AgreementKind } from './kind.js';

/**
 * Maps each node that shares a process with other nodes to the first node of that process. Nodes that are not in the map count as separate
 * processes. No request is sent: the map is built from the responses that the check `separate-processes` got in this run.
 */
export const processByNode = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, string>> {
    const states = yield* fromExistingResponses(ctx, (readOnlyCtx) => identifyNodeProcesses(readOnlyCtx, undefined));
    const firstNodeOfProcess = new Map<string, string>();
    for (const [node, state] of states) {
      if (state.kind === 'one-process') firstNodeOfProcess.set(node, state.nodes[0] ?? node);
    }
    return firstNodeOfProcess;
  },
);

const MAX_CHARS = 2000;
/** Truncates a long value before it is stored in the run record. */
const truncated = (value: Json): Json => {
  const text = stringify(value);
  return text.length <= MAX_CHARS ? value : `${text.slice(0, MAX_CHARS)}…`;
};

export interface NodeValue {
  readonly node: string;
  readonly read: Attempt<Reading<Json>>;
}

/** The majority is counted in processes, because several declared nodes may turn out to be the same process. */
export function* comparisonOf(ctx: CheckContext, item: AgreementItem, reads: readonly NodeValue[]): Judging<Comparison> {
  const values = reads.flatMap(({ node, read }) => (read.kind === 'ended' ? [] : { node, value: read.value.value }));
  const processOf = yield* processByNode(ctx, undefined);
  return compareValues(withoutIntendedDifferences(ctx.cluster, item, values), reads.length, processOf);
}

export interface NodeItemValue extends Reading<Json> {
  readonly item: string;
  readonly node: string;
}

export function judgeAgainstMajority({ item, node, value, evidence }: NodeItemValue, comparison: Comparison): TestResult<AgreementKind> {
  const { asked, answered, groups } = comparison;
  if (answered > 1 && comparison.processes === 1) {
    const reason = `all nodes that respond are one process, so ${node} has no other node to compare ${item} with`;
    return unknown('inconclusive', reason, evidence, { item, because: 'one-process' });
  }
  if (answered < 2) {
    const reason = `only ${node} responds, so there is no other node to compare ${item} with`;
    return unknown('inconclusive', reason, evidence, { item, because: 'nobody-to-compare-with' });
  }
  const [largestGroup] = groups;
  if (groups.length === 1 || largestGroup === undefined)
    return pass(`${answered} of ${asked} nodes respond and agree on ${item}`, evidence, { item });
  const hasMajority = largestGroup.processes * 2 > comparison.processes;
  const nodeGroup = comparison.groupOf.get(node);
  const otherGroup = groups.find((group) => group !== nodeGroup) ?? largestGroup;
  const sides = () => ({
    nodes: nodeGroup?.nodes ?? [node],
    comparedWith: otherGroup.nodes,
    diff: structuralDiff(otherGroup.value, value),
  });
  if (!hasMajority) {
    const data = { item, ...sides(), groups: groups.map((group) => ({ nodes: group.nodes, value: truncated(group.value) })) };
    return fail('differs-no-majority', `the nodes differ on ${item}, and no value has a majority`, evidence, data);
  }
  if (nodeGroup === largestGroup)
    return pass(`${node} agrees with the majority on ${item}`, evidence, { item, value: truncated(value), nodes: largestGroup.nodes });
  const data = {
    item,
    value: truncated(value),
    majorityNodes: largestGroup.nodes,
    ...sides(),
    hasOnlyMore: containsAll(value, largestGroup.value),
  };
  return fail('differs', `${node} differs from ${largestGroup.nodes.join(', ')} on ${item}: ${data.diff.join('; ')}`, evidence, data);
}

/** Passes if a node has the expected value. `source` names the origin of that value in the message, such as "declared". */
export function judgeAgainstExpected(
  { item, node, value, evidence }: NodeItemValue,
  expected: Json,
  source: string,
): TestResult<AgreementKind> {
  if (stringify(value) === stringify(expected)) return pass(`${item} on ${node} matches ${source}`, evidence, { item });
  const diff = structuralDiff(expected, value);
  const data = { item, value: truncated(value), declared: truncated(expected), diff };
  return fail('not-as-declared', `${item} on ${node} does not match ${source}: ${diff.join('; ')}`, evidence, data);
}
