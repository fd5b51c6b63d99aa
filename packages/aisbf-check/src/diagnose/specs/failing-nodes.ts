import { intersection } from 'es-toolkit';
import { dataStrings, servingNodeOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { nodesOfFailedStep } from '../facts/spec-cases.js';

// A spec is a test that the user writes, and it runs once on each node. Its later steps may run on other nodes, as in "write here, then
// read on all others". So each failed step involves a pair of nodes: the start node of its test, and the node on which the step ran.
// In a spec that stays on one node, both are the same.

/** A pair of equal nodes is returned as one node. So is a pair whose start node is unknown, because the balancer did not name it. */
function nodePairsOf(failure: JudgedCase): readonly (readonly string[])[] {
  const startNode = servingNodeOf(failure);
  return nodesOfFailedStep(failure).map((stepNode) => unique([startNode ?? stepNode, stepNode]));
}

/** Returns the node that is in every pair, if exactly one is. The pairs (aisbf-1, aisbf-2) and (aisbf-3, aisbf-2) give aisbf-2. */
function nodeInEveryPair(failures: readonly JudgedCase[]): string | undefined {
  const [firstPair = [], ...otherPairs] = failures.flatMap(nodePairsOf);
  const common = otherPairs.reduce((nodes, pair) => intersection(nodes, pair), firstPair);
  return common.length === 1 ? common[0] : undefined;
}

const failsAwayFromStartNode = (failure: JudgedCase): boolean =>
  nodesOfFailedStep(failure).some((stepNode) => stepNode !== servingNodeOf(failure));

/**
 * Decides which nodes the failures of a spec depend on. The result is empty if the passed tests do not set any nodes apart.
 *
 * @example A spec fails on aisbf-2, and passes on aisbf-1 and aisbf-3: `['aisbf-2']`. It fails on all three: `[]`.
 */
export function nodesThatSeparate(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const commonNode = nodeInEveryPair(failures);
  const suspects = commonNode === undefined ? unique(failures.flatMap(nodesOfFailedStep)) : [commonNode];

  // A node with a stale cache fails to read what others wrote, but passes the test that starts on it. So if steps fail across nodes and
  // one node is in every pair, any passed test is enough to blame that node, even its own.
  const isFaultAcrossNodes = commonNode !== undefined && failures.some(failsAwayFromStartNode);
  if (isFaultAcrossNodes && passes.length > 0) return suspects;

  // Otherwise something must pass on another node: a whole test that started there, or the very step that failed on the suspects.
  const startNodesOfPasses = passes.flatMap(({ cell }) => cell.node ?? []);
  const targetsWhereStepPassed = failures.flatMap((failure) => dataStrings(failure, 'passedOn'));
  const passingTargets = [...startNodesOfPasses, ...targetsWhereStepPassed];
  const passesOnOtherNode = passingTargets.some((target) => target !== 'balancer' && !suspects.includes(target));
  if (!passesOnOtherNode) return [];
  // As above, a pass on the suspect itself does not clear it of a fault across nodes.
  if (isFaultAcrossNodes) return suspects;
  const passesOnSuspect = passingTargets.some((target) => suspects.includes(target));
  return passesOnSuspect ? [] : suspects;
}
