import { intersection } from 'es-toolkit';
import { dataStrings, servingNodeOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { nodesOfFailedStep } from '../facts/spec-cases.js';

// A spec is a test that the user writes, and it runs once on each node. Its later steps may run on other nodes, as in "write here, then
// read on all others". So each failed step involves a pair of nodes: the start node of its test, and the node on which the step ran.
// In a spec that stays on one node, both are the same.

function nodePairsOf(failure: JudgedCase): readonly (readonly string[])[] {
  const startNode = servingNodeOf(failure);
  return nodesOfFailedStep(failure).map((stepNode) => unique([startNode ?? stepNode, stepNode]));
}

/**
 * Returns the node that is in every pair, if exactly one is. For example, the pairs (aisbf-1, aisbf-2) and (aisbf-3, aisbf-2) give aisbf-2.
 */
function nodeInEveryPair(failures: readonly JudgedCase[]): string | undefined {
  const [firstPair = [], ...otherPairs] = failures.flatMap(nodePairsOf);
  const common = otherPairs.reduce((nodes, pair) => intersection(nodes, pair), firstPair);
  return common.length === 1 ? common[0] : undefined;
}

const failsAwayFromStartNode = (failure: JudgedCase): boolean => {
  return nodesOfFailedStep(failure).some((stepNode) => stepNode !== servingNodeOf(failure));
};

/**
 * Returns the start nodes of the passed tests, and the targets on which a failed step also ran and passed. One of those may be `balancer`.
 */
function passingTargetsOf(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const ofPassedTests = passes.flatMap(({ cell }) => cell.node ?? []);
  const ofFailedSteps = failures.flatMap((failure) => dataStrings(failure, 'passedOn'));
  return [...ofPassedTests, ...ofFailedSteps];
}

/**
 * Decides which nodes the failures of a spec depend on. It must pass on another node, and never on those. Returns none if it does not.
 *
 * @example A spec fails on aisbf-2, and passes on aisbf-1 and aisbf-3: `['aisbf-2']`. It fails on all three: `[]`.
 */
export function nodesThatSeparate(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const commonNode = nodeInEveryPair(failures);
  const suspects = commonNode === undefined ? unique(failures.flatMap(nodesOfFailedStep)) : [commonNode];
  const passingTargets = passingTargetsOf(failures, passes);
  const passesOnOtherNode = passingTargets.some((target) => target !== 'balancer' && !suspects.includes(target));

  // There is one exception. A node with a stale cache, for example, fails to read what others wrote, but passes the test that starts on it.
  // So if steps fail across nodes and one node is in every pair, a pass on that node does not clear it.
  const isFaultAcrossNodes = commonNode !== undefined && failures.some(failsAwayFromStartNode);
  if (isFaultAcrossNodes) {
    const passesAnywhere = passesOnOtherNode || passes.length > 0;
    return passesAnywhere ? suspects : [];
  }
  const passesOnSuspect = passingTargets.some((target) => suspects.includes(target));
  return passesOnOtherNode && !passesOnSuspect ? suspects : [];
}
