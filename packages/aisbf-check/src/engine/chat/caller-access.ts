import { isEqual } from 'es-toolkit';
import type { CheckContext } from '../check.js';
import { attempt, type Judging } from '../judging.js';
import { chatRequest } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { sharedAcrossCases } from '../shared.js';
import { sendAndClassifyChat } from './chat-endpoints.js';
import { controlledRoute, type RouteOnNode, routeOnNodeKey } from './controlled-route.js';
import { reachableProviders } from './disabled-providers.js';
import { isIdentityRejected } from './identity-rejected.js';
import { modelOfRequest } from './responders.js';

// A member gets a user's prompt with the global token. That must not reach a provider which the user may not call.

type Access = 'granted' | 'refused' | 'unknown';

/** A node lets the same users call a global provider and a global route, so a built-in chat shows it, whatever role the cluster file states. */
const accessOfUser = sharedAcrossCases(routeOnNodeKey, function* (ctx, { node, model, identity }): Judging<Access> {
  // The user's own route of the same name may come first, and has other members.
  const [way] = ctx.contract.chatWays(model, identity);
  if (way === undefined || !isEqual(modelOfRequest(ctx, { path: way.path, body: way }), model)) return 'unknown';
  const route = yield* attempt(controlledRoute(ctx, { node, model, identity }));
  const controls = route.kind === 'value' ? [...route.value.controls.values()] : [];
  const working = controls.filter(({ hasFailed }) => !hasFailed);
  const usable = [...working, ...controls.filter(({ isDenied }) => isDenied)];
  if (route.kind !== 'value' || usable.length === 0) return 'unknown';
  // A user's path refuses a model whose name has a slash. The route then gets the built-in prompt, which the control chats have had.
  const control = usable.find((one) => !one.model.includes('/'));
  const called = control
    ? { model: { kind: 'provider', id: control.provider, model: control.model } as const, providers: [control.provider] }
    : { model, providers: yield* reachableProviders(ctx, toNode(node), route.value) };
  const built = chatRequest(ctx, { to: toNode(node), identity: { ...identity, role: 'admin' }, ...called });
  const request = built?.chat && control ? { ...built, chat: { ...built.chat, admitsUser: true as const } } : built;
  const meaning = request && (yield* sendAndClassifyChat(request));
  if (meaning === undefined) return 'unknown';
  // The node applies a provider's limit only after it has admitted the user.
  if (meaning.code === 'completed' || meaning.isLimited || (control?.isDenied && meaning.reachedProvider)) return 'granted';
  return meaning.reachedProvider || meaning.code === 'in-cooldown' ? 'unknown' : 'refused';
});

/** Says whether one node lets a caller's chat through a route reach its members. */
export function* accessOn(ctx: CheckContext, route: RouteOnNode): Judging<Access> {
  if (yield* isIdentityRejected(ctx, toNode(route.node), route.identity)) return 'refused';
  return route.identity.kind === 'global' ? 'granted' : yield* accessOfUser(ctx, route);
}

/** A broken node may reject the user, so the next one is asked too. */
export function* mayCallMembers(
  ctx: CheckContext,
  { identity, model, nodes }: Omit<RouteOnNode, 'node'> & { readonly nodes: readonly string[] },
): Judging<boolean> {
  if (identity.kind === 'global') return true;
  for (const node of nodes) if ((yield* accessOfUser(ctx, { node, model, identity })) === 'granted') return true;
  return false;
}
