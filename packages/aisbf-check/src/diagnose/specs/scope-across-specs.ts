import { partition } from 'es-toolkit';
import { dataStrings, groupedBy, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { balancerSuspect, nodeSuspect, providerSuspect, wholeClusterSuspect } from '../facts/suspects.js';
import { cachedResponseOf } from './cached-responses.js';
import { providersAtFault } from './equal-requests.js';
import { type FailureScope, type ScopedFailures, scopesOf } from './failure-scope.js';
import { nodesWithOtherMembers } from './route-drift.js';

/** A spec may fail on the nodes for a reason of its own, so any spec that got the same copy serves as the control. */
function passesOnNodes(view: RunView, failures: readonly JudgedCase[]): boolean {
  const ids = new Set(failures.map((failure) => cachedResponseOf(view, failure)?.id));
  return [...casesBySpec(view).values()].some(
    (tests) =>
      tests.some((test) => isPassedCase(test) && test.cell.entry === 'direct') &&
      tests.some((test) => ids.has(cachedResponseOf(view, test)?.id)),
  );
}

function cacheScope(view: RunView, failures: readonly JudgedCase[], tests: readonly JudgedCase[]): FailureScope {
  const isOnlyThroughBalancer =
    failures.flatMap((failure) => dataStrings(failure, 'failedOn')).every((target) => target === 'balancer') &&
    passesOnNodes(view, failures);
  if (isOnlyThroughBalancer) return { kind: 'balancer-cache', suspects: [balancerSuspect] };
  const nodes = scopesOf(failures, tests)[0]?.scope?.suspects.filter(({ factor }) => factor === 'node') ?? [];
  return { kind: 'cache', suspects: nodes.length > 0 ? nodes : [wholeClusterSuspect] };
}

/** A route chooses a member for each chat, so the wrong answers of one member may seem to follow a node or the balancer. */
const mayFollowProvider = (scope: FailureScope | undefined): boolean =>
  scope === undefined || scope.kind === 'may-vary' || scope.kind === 'balancer';

function byMembers(view: RunView, { failures, scope }: ScopedFailures, tests: readonly JudgedCase[]): readonly ScopedFailures[] {
  const drifted = nodesWithOtherMembers(view, failures, tests);
  if (drifted.length > 0) return [{ failures, scope: { kind: 'node', suspects: drifted.map(nodeSuspect) } }];
  if (!mayFollowProvider(scope)) return [{ failures, scope }];
  return [...groupedBy(failures, (failure) => providersAtFault(view, failure).join()).values()].map((group) => {
    const providers = group[0] === undefined ? [] : providersAtFault(view, group[0]);
    return { failures: group, scope: providers.length === 0 ? scope : { kind: 'provider', suspects: providers.map(providerSuspect) } };
  });
}

/**
 * Groups the failures of one spec by what they follow: a cache, what its own tests show, or a provider that other specs single out.
 * @param tests all tests of the spec
 */
export function scopesAcrossSpecs(view: RunView, failures: readonly JudgedCase[], tests: readonly JudgedCase[]): readonly ScopedFailures[] {
  const [cached, fresh] = partition(failures, (failure) => cachedResponseOf(view, failure) !== undefined);
  return [
    ...(cached.length === 0 ? [] : [{ failures: cached, scope: cacheScope(view, cached, tests) }]),
    ...scopesOf(fresh, tests).flatMap((scoped) => byMembers(view, scoped, tests)),
  ];
}
