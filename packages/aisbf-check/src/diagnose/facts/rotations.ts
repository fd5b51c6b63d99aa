import { isSubset, uniq, without } from 'es-toolkit';
import { resolveRoute } from '../../contracts/route.js';
import { providerRoutingKind } from '../../engine/probes/chat.js';
import { dataFieldIs, dataStrings, directChats, failsWith, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { chatsOf } from './chats.js';
import { nodeListings } from './node-listings.js';

// These functions decide how much a failing provider matters. `broken` always holds the providers that are known to fail.
// They judge by `directChats`: the chats of every route that were sent to a node's own address, and not through the balancer.

/** Returns the routes of the cluster file that name the provider itself, so that no other provider can take over. */
export function routesNamingProvider({ ctx: { cluster, contract } }: RunView, provider: string): readonly string[] {
  const routes = cluster.routes.filter(({ model }) => {
    const target = contract.parseModel(model);
    const isDirectCall = target !== undefined && providerRoutingKind(target) === 'direct';
    return isDirectCall && target.id === provider;
  });
  return routes.map(({ id }) => id);
}

/**
 * Returns the providers that may write the response to a chat. `providersOf` also has the provider that only makes the choice for an
 * autoselect, so it is used only if the result records no `responders`.
 */
export function respondersOf(chat: JudgedCase): readonly string[] {
  const responders = dataStrings(chat, 'responders');
  return responders.length > 0 ? responders : providersOf(chat);
}

const hasWorkingAlternative = (providers: readonly string[], provider: string, broken: ReadonlySet<string>): boolean =>
  providers.some((other) => other !== provider && !broken.has(other));

/**
 * Decides whether the routes of the cluster file keep working without the provider. Every route that may reach it must have another
 * provider that is not broken, and no chat over such a route may have failed.
 *
 * @example
 * The only route over alpha is a rotation of alpha and beta, and its chats pass. It survives without alpha, unless beta is broken too.
 */
export function routesSurviveWithout(view: RunView, provider: string, broken: ReadonlySet<string>): boolean {
  if (routesNamingProvider(view, provider).length > 0) return false;
  const chats = directChats(view).filter((chat) => providersOf(chat).includes(provider));
  if (chats.some(isFailedCase)) return false;
  return chats.every((chat) => hasWorkingAlternative(respondersOf(chat), provider, broken));
}

/** Returns the routes that have no working provider left. A route whose providers are unknown is not among them. */
export function routesWithoutProvider(view: RunView, broken: ReadonlySet<string>): readonly string[] {
  const hasOnlyBrokenProviders = (chat: JudgedCase): boolean => {
    const responders = respondersOf(chat);
    return responders.length > 0 && responders.every((provider) => broken.has(provider));
  };
  const chats = directChats(view).filter(hasOnlyBrokenProviders);
  return uniq(chats.flatMap(({ test }) => test.route ?? []));
}

/**
 * Decides whether failover hides the provider's outage: it is in at least one rotation, each of its rotations has another working
 * provider, and no chat over them failed for lack of one. Unlike {@link routesSurviveWithout}, this covers all rotations of the nodes,
 * also those that no route of the cluster file calls.
 *
 * @example
 * Alpha is down. Its rotations are `support` (alpha, beta) and `batch` (alpha alone). It is not covered, because of `batch`.
 */
export function isCoveredByRotations(view: RunView, provider: string, broken: ReadonlySet<string>): boolean {
  const rotations = providersOfEachRotation(view).filter((providers) => providers.includes(provider));
  if (rotations.length === 0) return false;
  const chats = chatsWithFailover(view).filter((chat) => candidatesOf(chat).includes(provider));
  const mayLackWorkingProvider = failsWith('all-providers-failed', 'upstream-failed', 'internal-error', 'gateway-error');
  if (chats.some(mayLackWorkingProvider)) return false;
  return rotations.every((providers) => hasWorkingAlternative(providers, provider, broken));
}

/** True if each rotation of the provider has another member that completed a chat. A member that got none may be broken too. */
export function hasProvenSubstitutes(view: RunView, provider: string): boolean {
  const completed = chatsOf(view).filter(({ reading }) => reading.meaning.code === 'completed');
  const possibleResponders = completed.map(({ request }) => without(request.chat?.providers ?? [], provider));
  const isProven = (members: readonly string[]): boolean =>
    possibleResponders.some((responders) => responders.length > 0 && isSubset(members, responders));
  return providersOfEachRotation(view)
    .filter((members) => members.includes(provider))
    .every(isProven);
}

const chatsWithFailover = (view: RunView): readonly JudgedCase[] =>
  directChats(view).filter((chat) => dataFieldIs(chat, 'kind', 'rotation', 'autoselect'));

/** Returns all providers that the rotation or autoselect of a chat may reach. */
const candidatesOf = (chat: JudgedCase): readonly string[] => chat.factors.candidates ?? dataStrings(chat, 'candidates');

/** Takes the rotations from the nodes' responses to `GET /api/rotations`, or else from the chats. A rotation may appear several times. */
function providersOfEachRotation(view: RunView): readonly (readonly string[])[] {
  const choices = nodeListings(view).flatMap((listings) =>
    [...listings.rotations.keys()].flatMap((id) => resolveRoute(listings, { kind: 'rotation', id })),
  );
  const fromListings = choices.map(({ members }) => members.map(({ provider }) => provider));
  return fromListings.length > 0 ? fromListings : chatsWithFailover(view).map(candidatesOf);
}
