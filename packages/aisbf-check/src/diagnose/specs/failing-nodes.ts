import { intersection, uniq } from 'es-toolkit';
import { dataStrings, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { nodesOfFailedStep } from '../facts/spec-cases.js';

// A spec runs once on each node. Its later steps may run on other nodes, as in "write here, then
// read on all others". So each failed step involves a pair of nodes, often the same twice: where its test started, and where it ran.

/** A pair of equal nodes is returned as one node. So is a pair whose start node is unknown, because the balancer did not name it. */
function nodePairsOf(failure: JudgedCase): readonly (readonly string[])[] {
  const startNode = servingNodeOf(failure);
  return nodesOfFailedStep(failure).map((stepNode) => uniq([startNode ?? stepNode, stepNode]));
}

/** Returns the node that is in every pair, if exactly one is. The pairs (aisbf-1, aisbf-2) and (aisbf-3, aisbf-2) give aisbf-2. */
function nodeInEveryPair(failures: readonly JudgedCase[]): string | undefined {
  const [firstPair = [], ...otherPairs] = failures.flatMap(nodePairsOf);
  const common = otherPairs.reduce((nodes, pair) => intersection(nodes, pair), firstPair);
  return common.length === 1 ? common[0] : undefined;
}

const failsAwayFromStartNode = (failure: JudgedCase): boolean =>
  nodesOfFailedStep(failure).some((stepNode) => stepNode !== servingNodeOf(failure));

/** Returns the nodes on which a failed step passed, if it ran on several. */
const nodesWhereStepPassed = (failures: readonly JudgedCase[]): readonly string[] =>
  failures.flatMap((failure) => dataStrings(failure, 'passedOn')).filter((target) => target !== 'balancer');

/**
 * Decides whether to blame the node that takes part in every failure between nodes. Some pass must show that the spec itself is right.
 *
 * @example aisbf-2 has a stale cache, so it fails to read what the others wrote. It is blamed although the test that starts on it passes.
 */
const isAtFaultBetweenNodes = (node: string, failures: readonly JudgedCase[], passes: readonly JudgedCase[]): boolean =>
  passes.length > 0 || nodesWhereStepPassed(failures).some((other) => other !== node);

/** True if a whole test or the failed step passes on some node, and never on a suspect. */
function passesOnlyOnOtherNodes(suspects: readonly string[], failures: readonly JudgedCase[], passes: readonly JudgedCase[]): boolean {
  const passingNodes = [...passes.flatMap(({ test }) => test.node ?? []), ...nodesWhereStepPassed(failures)];
  return passingNodes.length > 0 && intersection(passingNodes, suspects).length === 0;
}

/** Returns the nodes that a spec's failures depend on: aisbf-2 if it fails there and passes on aisbf-1, and none if it fails on both. */
export function nodesToBlame(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const commonNode = nodeInEveryPair(failures);
  const failsBetweenNodes = commonNode !== undefined && failures.some(failsAwayFromStartNode);
  if (failsBetweenNodes) return isAtFaultBetweenNodes(commonNode, failures, passes) ? [commonNode] : [];
  const suspects = commonNode === undefined ? uniq(failures.flatMap(nodesOfFailedStep)) : [commonNode];
  return passesOnlyOnOtherNodes(suspects, failures, passes) ? suspects : [];
}
