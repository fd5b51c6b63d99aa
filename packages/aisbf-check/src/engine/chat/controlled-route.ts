import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import { isRetriedByRotation } from '../../contracts/failure-counts.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { memberName } from '../../model/member-result.js';
import { type Judging, observe } from '../judging.js';
import { toNode } from '../probes/http.js';
import { sharedAcrossCases } from '../shared.js';
import { fetchRouteProviders, type RouteProviders } from './members.js';
import { modelOfRequest, reportedModelOf } from './responders.js';
import { sendControlChats } from './send-controls.js';

export interface RouteOnNode {
  readonly node: string;
  readonly model: ModelRef;
  readonly identity: Identity;
}

export const routeOnNodeKey = ({ node, model, identity }: RouteOnNode): string => JSON.stringify([node, model, identity.id]);

interface Control {
  readonly model: string;
  readonly chat: Exchange;
  readonly hasFailed: boolean;
}

export interface ControlledRoute extends RouteProviders {
  /** The control chat of each provider that has got one. */
  readonly controls: ReadonlyMap<string, Control>;
  /** The model that a member has reported in its control chat. */
  readonly reportedNames: ReadonlyMap<string, string>;
  /** The members that have returned an error that a rotation retries, although another model of their provider works. */
  readonly brokenMembers: ReadonlySet<string>;
}

/** Returns a route with what its control chats have shown on one node. Any chat through the route needs those chats anyway. */
export const controlledRoute = sharedAcrossCases(routeOnNodeKey, function* (ctx, { node, model, identity }): Judging<ControlledRoute> {
  const route = yield* fetchRouteProviders(ctx, toNode(node), model, identity);
  const [controls, reportedNames, brokenMembers] = [new Map<string, Control>(), new Map<string, string>(), new Set<string>()];
  for (const request of yield* sendControlChats(ctx, toNode(node), route.members)) {
    const { provider = '' } = request.factors;
    const called = modelOfRequest(ctx, request);
    const chat = exchangeOf(request, yield* observe(request));
    const { code, reachedProvider } = chat.reading.meaning;
    // A route may have the key or the role for which the node refuses a direct chat.
    const isRefused = chat.http !== undefined && !reachedProvider && code !== 'in-cooldown';
    const control = { model: called?.kind === 'provider' ? called.model : '', chat, hasFailed: code !== 'completed' && !isRefused };
    const replaced = controls.get(provider);
    if (replaced !== undefined && isRetriedByRotation(quotedStatusIn(replaced.chat.reading.meaning.detail)))
      brokenMembers.add(memberName({ provider, model: replaced.model }));
    controls.set(provider, control);
    const reported = reportedModelOf(chat);
    if (reported !== undefined) reportedNames.set(memberName({ provider, model: control.model }), reported);
  }
  return { ...route, controls, reportedNames, brokenMembers };
});
