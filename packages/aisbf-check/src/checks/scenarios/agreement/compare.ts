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
 * Nodes by the process that responds for them, as far as `separate-processes` has shown it in the same run: of nodes that are one process the
 * first in the file stands for all. A node that is not in it stands for itself.
 */
const processes = shared(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, string>> {
    const states = yield* withoutSending(ctx, (look) => separations(look, undefined));
    return new Map([...states].flatMap(([node, state]) => (state.kind === 'one-process' ? [[node, state.nodes[0] ?? node] as const] : [])));
  },
);

interface Group {
  readonly value: Json;
  readonly nodes: readonly string[];
  /** How many processes say it: nodes that were shown to be one count once. */
  readonly processes: number;
}

/** The values that all nodes return for one item. Computed once for all test cases of the item. */
export interface Comparison {
  /** How many nodes were asked, how many of them gave a value, and how many processes these are. */
  readonly asked: number;
  readonly answered: number;
  readonly processes: number;
  /** Nodes by what they say, largest group first. */
  readonly groups: readonly Group[];
  readonly groupOf: ReadonlyMap<string, Group>;
}

const MAX_CHARS = 2000;
/** A value for the record: whole where it is short, else its beginning. */
const kept = (value: Json): Json => {
  const text = stringify(value);
  return text.length <= MAX_CHARS ? value : `${text.slice(0, MAX_CHARS)}…`;
};

/** What came of reading an item of a node. */
export interface NodeValue {
  readonly node: string;
  readonly read: Attempt<Reading<Json>>;
}

/** Compares what nodes gave. */
export function* comparisonOf(ctx: CheckContext, reads: readonly NodeValue[]): Judging<Comparison> {
  const values = reads.flatMap(({ node, read }) => (read.kind === 'ended' ? [] : { node, value: read.value.value }));
  return compareValues(values, reads.length, yield* processes(ctx, undefined));
}

/**
 * Groups nodes by their values.
 * @param processOf maps nodes that are one process to the same name
 */
export function compareValues(
  values: readonly { readonly node: string; readonly value: Json }[],
  asked: number,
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
    asked,
    answered: groups.reduce((sum, { nodes }) => sum + nodes.length, 0),
    processes: groups.reduce((sum, group) => sum + group.processes, 0),
    groups,
    groupOf: new Map(groups.flatMap((group) => group.nodes.map((node) => [node, group] as const))),
  };
}

/** One node's value of one item. */
export interface Own extends Reading<Json> {
  readonly item: string;
  readonly node: string;
}

/** Whether a node has what most nodes have. */
export function judgeAgree({ item, node, value, evidence }: Own, comparison: Comparison): TestResult<AgreementKind> {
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
    const data = { item, groups: groups.map((group) => ({ nodes: group.nodes, value: kept(group.value) })) };
    return fail('differs-no-majority', `the nodes differ on ${item}, and no value has a majority`, evidence, data);
  }
  const own = comparison.groupOf.get(node);
  if (own === largest) return pass(`${node} agrees with the majority on ${item}`, evidence, { item, nodes: largest.nodes });
  const diff = structuralDiff(largest.value, value);
  const data = {
    item,
    value: kept(value),
    majorityNodes: largest.nodes,
    nodes: own?.nodes ?? [node],
    diff,
    hasOnlyMore: containsAll(value, largest.value),
  };
  return fail('differs', `${node} differs from ${largest.nodes.join(', ')} on ${item}: ${diff.join('; ')}`, evidence, data);
}

/** Whether a node has what was declared, or what else is named by `what`. */
export function judgeAgainst({ item, node, value, evidence }: Own, declared: Json, what: string): TestResult<AgreementKind> {
  if (stringify(value) === stringify(declared)) return pass(`${node} has ${item} as ${what}`, evidence, { item });
  const diff = structuralDiff(declared, value);
  const data = { item, value: kept(value), declared: kept(declared), diff };
  return fail('not-as-declared', `${node} has ${item} different from ${what}: ${diff.join('; ')}`, evidence, data);
}
