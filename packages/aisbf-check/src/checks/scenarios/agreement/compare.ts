import stringify from 'fast-json-stable-stringify';
import type { Json, TestResult } from '../../../model/test-result.js';
import type { CheckContext } from '../../core/check.js';
import type { Attempt, Judging } from '../../core/judging.js';
import { fail, pass, unknown } from '../../core/results.js';
import { shared } from '../../core/shared.js';
import { withoutSending } from '../../core/without-sending.js';
import { separations } from '../../separate-processes/separations.js';
import type { Reading } from '../endpoint.js';
import type { AgreementKind } from './kind.js';
import { containsAll, structuralDiff } from './structural-diff.js';

/**
 * Maps nodes that are one process to the first of them in the cluster file. It uses only what the check `separate-processes` has found in
 * this run. Nodes that are not in the map count as separate processes.
 */
const processByNode = shared(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, string>> {
    const states = yield* withoutSending(ctx, (readOnlyCtx) => separations(readOnlyCtx, undefined));
    return new Map([...states].flatMap(([node, state]) => (state.kind === 'one-process' ? [[node, state.nodes[0] ?? node] as const] : [])));
  },
);

interface Group {
  readonly value: Json;
  readonly nodes: readonly string[];
  /** The number of processes that return this value. Nodes that are known to be one process count once. */
  readonly processes: number;
}

/** The values that all nodes return for one item. Computed once for all test cases of the item. */
export interface Comparison {
  /** The number of nodes that were probed, of nodes that returned a value, and of processes behind the latter. */
  readonly asked: number;
  readonly answered: number;
  readonly processes: number;
  /** The nodes grouped by value, largest group first. */
  readonly groups: readonly Group[];
  readonly groupOf: ReadonlyMap<string, Group>;
}

const MAX_CHARS = 2000;
/** Truncates a long value before it is stored in the run record. */
const truncated = (value: Json): Json => {
  const text = stringify(value);
  return text.length <= MAX_CHARS ? value : `${text.slice(0, MAX_CHARS)}…`;
};

/** The outcome of reading an item from a node. */
export interface NodeValue {
  readonly node: string;
  readonly read: Attempt<Reading<Json>>;
}

/** Compares the values of the nodes, and ignores nodes that returned none. */
export function* comparisonOf(ctx: CheckContext, reads: readonly NodeValue[]): Judging<Comparison> {
  const values = reads.flatMap(({ node, read }) => (read.kind === 'ended' ? [] : { node, value: read.value.value }));
  return compareValues(values, reads.length, yield* processByNode(ctx, undefined));
}

/**
 * Groups nodes by their values.
 * @param processOf maps nodes that are one process to the same name
 */
export function compareValues(
  values: readonly { readonly node: string; readonly value: Json }[],
  probedCount: number,
  processOf: ReadonlyMap<string, string> = new Map(),
): Comparison {
  const byText = new Map<string, { readonly value: Json; readonly nodes: string[] }>();
  for (const { node, value } of values) {
    const canonical = stringify(value);
    const group = byText.get(canonical) ?? { value, nodes: [] };
    group.nodes.push(node);
    byText.set(canonical, group);
  }
  const groups = [...byText.values()]
    .map((group): Group => ({ ...group, processes: new Set(group.nodes.map((node) => processOf.get(node) ?? node)).size }))
    .toSorted((a, b) => b.processes - a.processes);
  return {
    asked: probedCount,
    answered: groups.reduce((sum, { nodes }) => sum + nodes.length, 0),
    processes: groups.reduce((sum, group) => sum + group.processes, 0),
    groups,
    groupOf: new Map(groups.flatMap((group) => group.nodes.map((node) => [node, group] as const))),
  };
}

/** One node's value of one item. */
export interface NodeItemValue extends Reading<Json> {
  readonly item: string;
  readonly node: string;
}

/** Passes if a node has the same value as the majority of the nodes. */
export function judgeAgree({ item, node, value, evidence }: NodeItemValue, comparison: Comparison): TestResult<AgreementKind> {
  const { asked: sent, answered, groups } = comparison;
  if (answered > 1 && comparison.processes === 1) {
    const reason = `all nodes that respond are one process, so ${node} has no other node to compare ${item} with`;
    return unknown('inconclusive', reason, evidence, { item, because: 'one-process' });
  }
  if (answered < 2) {
    const reason = `only ${node} responds, so there is no other node to compare ${item} with`;
    return unknown('inconclusive', reason, evidence, { item, because: 'nobody-to-compare-with' });
  }
  const [largest] = groups;
  if (groups.length === 1 || largest === undefined)
    return pass(`${answered} of ${sent} nodes respond and agree on ${item}`, evidence, { item });
  if (largest.processes * 2 <= comparison.processes) {
    const data = { item, groups: groups.map((group) => ({ nodes: group.nodes, value: truncated(group.value) })) };
    return fail('differs-no-majority', `the nodes differ on ${item}, and no value has a majority`, evidence, data);
  }
  const nodeGroup = comparison.groupOf.get(node);
  if (nodeGroup === largest) return pass(`${node} agrees with the majority on ${item}`, evidence, { item, nodes: largest.nodes });
  const diff = structuralDiff(largest.value, value);
  const data = {
    item,
    value: truncated(value),
    majorityNodes: largest.nodes,
    nodes: nodeGroup?.nodes ?? [node],
    diff,
    hasOnlyMore: containsAll(value, largest.value),
  };
  return fail('differs', `${node} differs from ${largest.nodes.join(', ')} on ${item}: ${diff.join('; ')}`, evidence, data);
}

/** Passes if a node has the expected value. `source` says in the reason where that value comes from, such as "declared". */
export function judgeAgainst({ item, node, value, evidence }: NodeItemValue, declared: Json, source: string): TestResult<AgreementKind> {
  if (stringify(value) === stringify(declared)) return pass(`${node} has ${item} as ${source}`, evidence, { item });
  const diff = structuralDiff(declared, value);
  const data = { item, value: truncated(value), declared: truncated(declared), diff };
  return fail('not-as-declared', `${node} has ${item} different from ${source}: ${diff.join('; ')}`, evidence, data);
}
