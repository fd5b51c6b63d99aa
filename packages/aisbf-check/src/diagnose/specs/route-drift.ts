import { uniq } from 'es-toolkit';
import { isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { nodesOfFailedStep, specOfCase } from '../facts/spec-cases.js';
import { isStraightToNode } from './failure-scope.js';

/**
 * Returns the providers (members) that the test's route has on its node, as a comparable text such as "alpha,beta". A route over several
 * providers has `candidates`, and a route to one has `provider`. The result is undefined if the members are unknown.
 */
const membersKeyOf = ({ factors }: JudgedCase): string | undefined => factors.candidates?.toSorted().join() ?? factors.provider;

/** A test lists the providers of all its steps together, so they are the members of a route only if the spec calls just one. */
function callsOneRoute(view: RunView, judged: JudgedCase): boolean {
  const steps = specOfCase(view, judged)?.steps ?? [];
  const models = steps.flatMap(({ action }) => (action.kind === 'chat' ? action.model : []));
  return uniq(models).length === 1;
}

/** True if the same identity passes on some node, and the route is known to have other members on every such node. */
function differsFromPassingNodes(failure: JudgedCase, passes: readonly JudgedCase[]): boolean {
  const failingMembers = membersKeyOf(failure);
  const comparablePasses = passes.filter(({ test }) => test.identity === failure.test.identity);
  if (failingMembers === undefined || comparablePasses.length === 0) return false;
  return comparablePasses.map(membersKeyOf).every((members) => members !== undefined && members !== failingMembers);
}

/**
 * Returns the nodes on which a spec fails, if their configuration of its route has drifted from that of the nodes where it passes.
 *
 * @param tests all tests of the spec
 * @example A rotation has alpha on aisbf-1 and aisbf-2, but beta on aisbf-3. A spec that fails only on aisbf-3 gives `['aisbf-3']`.
 */
export function nodesWithOtherMembers(view: RunView, failures: readonly JudgedCase[], tests: readonly JudgedCase[]): readonly string[] {
  // A test through the balancer lists the members of all nodes, so it cannot show which node differs.
  const directFailures = failures.filter(isStraightToNode);
  const directPasses = tests.filter(isStraightToNode).filter(isPassedCase);
  const hasDrifted = directFailures.every((failure) => callsOneRoute(view, failure) && differsFromPassingNodes(failure, directPasses));
  return hasDrifted ? uniq(directFailures.flatMap(nodesOfFailedStep)) : [];
}
