import { dataString, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { involvesSuspects } from '../facts/factors.js';
import { isOnUnknownNode, mayBeCausedByNodes, specOfCase } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';

/** Returns the names of the suspects of one kind, such as `['aisbf-2']` for `node`. */
export function suspectNames({ finding }: Claim, kind: FactorName): readonly string[] {
  const suspects = finding.culprits.filter(({ factor }) => factor === kind);
  return suspects.map(({ level: name }) => name);
}

/** If the response does not say which provider served a test, it may have been any provider of the route. */
function mayInvolveProviders(judged: JudgedCase, providers: readonly string[]): boolean {
  const served = dataString(judged, 'servedProvider');
  const called = served === undefined ? providersOf(judged) : [served];
  return called.some((provider) => providers.includes(provider));
}

/** A spec names a model and no route id, so the models are compared. They are parsed first, as `rotation:r` equals `rotation/r`. */
function callsRoutes(view: RunView, judged: JudgedCase, routeIds: readonly string[]): boolean {
  const { cluster, contract } = view.ctx;
  const normalize = (model: string): string => JSON.stringify(contract.parseModel(model) ?? model);
  const routes = cluster.routes.filter(({ id }) => routeIds.includes(id));
  const models = routes.map(({ model }) => normalize(model));
  const steps = specOfCase(view, judged)?.steps ?? [];
  return steps.some(({ action }) => action.kind === 'chat' && models.includes(normalize(action.model)));
}

/** These kinds are known for every test: its token, whether it went through the balancer (`entry`), and the sending machine (`vantage`). */
const ALWAYS_KNOWN_KINDS: readonly FactorName[] = ['identity', 'entry', 'vantage'];

/**
 * Decides whether the test of a spec may have used what a claim blames. If the claim blames nodes, the test must involve one of them, and
 * likewise for providers, routes and {@link ALWAYS_KNOWN_KINDS}. Any other suspect, such as MySQL or Redis, rules out no test.
 *
 * @example A claim blames the provider beta on aisbf-2. A chat to `beta/m` on aisbf-2 involves that. The same chat on aisbf-1 does not.
 */
export function involvesClaimSuspects(view: RunView, judged: JudgedCase, claim: Claim): boolean {
  const nodes = suspectNames(claim, 'node');
  // If the balancer does not say which node served a test, it may have been any.
  const mayInvolveNodes = mayBeCausedByNodes(judged, nodes) || isOnUnknownNode(judged);
  if (nodes.length > 0 && !mayInvolveNodes) return false;
  const providers = suspectNames(claim, 'provider');
  if (providers.length > 0 && !mayInvolveProviders(judged, providers)) return false;
  const routes = suspectNames(claim, 'route');
  if (routes.length > 0 && !callsRoutes(view, judged, routes)) return false;
  const alwaysKnownSuspects = claim.finding.culprits.filter(({ factor }) => ALWAYS_KNOWN_KINDS.includes(factor));
  return involvesSuspects(judged, alwaysKnownSuspects);
}
