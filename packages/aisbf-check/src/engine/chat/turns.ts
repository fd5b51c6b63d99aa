import { difference, uniqBy } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { memberName, type WhyUntested } from '../../model/member-result.js';
import type { CheckContext } from '../check.js';
import { nodeEndpoint } from '../endpoint.js';
import { attempt, type Judging } from '../judging.js';
import { globalIdentities } from '../nodes.js';
import { isNestedRoute } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { sharedAcrossCases } from '../shared.js';
import { specCalls } from '../spec-calls.js';
import { sendAndClassifyChat } from './chat-targets.js';
import { sendControlChats } from './controls.js';
import { reachableProviders } from './disabled-providers.js';
import { fetchRouteProviders, firstChoicesOf } from './members.js';

// The members of a rotation with the highest weight take turns, and every fresh node begins with the first. So one chat through a route
// tests only one of them. This file finds the others, from responses that the chat through the route has needed already.

export interface TurnTaker extends Member {
  /** The model with which a control chat calls the member's provider. */
  readonly controlModel: string;
  /** True if that chat did not complete on this node. */
  readonly hasFailed: boolean;
  /**
   * True if a direct chat could take working models of the provider away. An inner rotation may have hidden a failure of this member, and a
   * second one would start the provider's cooldown.
   */
  readonly endangersOtherModels?: boolean;
  /** The token limit that the rotation would add to a chat without one. */
  readonly maxTokens?: number | undefined;
}

export interface Turns {
  /** Empty unless several members take turns. */
  readonly members: readonly TurnTaker[];
  /** The ids of the rotations that get the route's chats. */
  readonly rotations: readonly string[];
  /** Set if others take turns too, or may do so, but cannot be tested. */
  readonly whyUntested?: WhyUntested;
}

export interface RouteOnNode {
  readonly node: string;
  readonly model: ModelRef;
  readonly identity: Identity;
}

type Rotations = ReadonlyMap<string, readonly Member[]>;

const INNER_ROTATION = /^\s*rotations?\s*$/i;

const untestable = (whyUntested: WhyUntested): Turns => ({ members: [], rotations: [], whyUntested });

/** Returns the first choices among the members, with those of each inner rotation in its place. A node enters no rotation twice. */
function resolve(rotations: Rotations, members: readonly Member[], entered: readonly string[]): { members: Member[]; entered: string[] } {
  const parts = firstChoicesOf(members).map((member) => {
    if (!INNER_ROTATION.test(member.provider)) return { members: [member], entered: [] };
    const id = member.model.trim();
    return entered.includes(id) ? { members: [], entered: [] } : resolve(rotations, rotations.get(id) ?? [], [...entered, id]);
  });
  return {
    members: uniqBy(
      parts.flatMap((part) => part.members),
      memberName,
    ),
    entered: [...new Set([...entered, ...parts.flatMap((part) => part.entered)])],
  };
}

/** Returns the route's rotations without the providers that the node skips, and the providers whose control chat did not complete. */
function* usableRotations(ctx: CheckContext, { node, model, identity }: RouteOnNode) {
  const to = toNode(node);
  const route = yield* fetchRouteProviders(ctx, to, model, identity);
  const skipped = difference(route.providers, yield* reachableProviders(ctx, to, route)).filter((provider) => !isNestedRoute(provider));
  const failed = new Set<string | undefined>();
  for (const control of yield* sendControlChats(ctx, to, route.members)) {
    const meaning = yield* sendAndClassifyChat(control);
    // A route may have the key or the role for which the node refuses a direct chat.
    const isRefused = meaning?.reachedProvider === false && meaning.code !== 'in-cooldown';
    if (meaning?.code !== 'completed' && !isRefused) failed.add(control.factors.provider);
  }
  const listed = ctx.contract.rotationsOf((yield* nodeEndpoint(ctx, node, 'rotations')).value);
  const rotations: Rotations = new Map([...listed].map(([id, members]) => [id, members.filter((one) => !skipped.includes(one.provider))]));
  return { rotations, failed, controlled: route.members };
}

function hasOtherModelInUse({ cluster, contract }: CheckContext, rotations: Rotations, member: Member): boolean {
  const declared = [...cluster.routes.map(({ model }) => contract.parseModel(model)), ...specCalls(cluster).map(({ model }) => model)];
  const direct = declared.flatMap((model) => (model?.kind === 'provider' ? { provider: model.id, model: model.model } : []));
  return [...direct, ...[...rotations.values()].flat()].some(
    ({ provider, model }) => provider === member.provider && model !== member.model,
  );
}

function* choicesOf(ctx: CheckContext, { node, model }: RouteOnNode): Judging<readonly string[]> {
  if (model.kind === 'rotation') return [model.id];
  const autoselects = ctx.contract.autoselectsOf((yield* nodeEndpoint(ctx, node, 'autoselects')).value);
  return [...new Set(autoselects.get(model.id)?.rotations)];
}

function* findTurns(ctx: CheckContext, route: RouteOnNode): Judging<Turns> {
  const { rotations, failed, controlled } = yield* usableRotations(ctx, route);
  const resolveId = (id: string, members = rotations.get(id) ?? []) => resolve(rotations, members, [id]);
  const choices = yield* choicesOf(ctx, route);
  const [id] = choices;
  // The selection model may never choose a rotation for this prompt, so a wrong member there proves nothing.
  if (choices.length > 1 && choices.some((choice) => resolveId(choice).members.length > 1)) return untestable('selection');
  if (choices.length > 1) return { members: [], rotations: [] };
  if (id === undefined || !rotations.has(id)) return untestable('not-listed');
  const { members, entered } = resolveId(id);
  const isOutage = members.length > 0 && members.every(({ provider }) => failed.has(provider));
  const working = rotations.get(id)?.filter(({ provider }) => !failed.has(provider));
  if (isOutage && resolveId(id, working).members.length > 1) return untestable('spares');
  const direct = members.filter(({ provider }) => !isNestedRoute(provider));
  const hasAutoselect = direct.length < members.length;
  if (members.length < 2) return hasAutoselect ? untestable('not-listed') : { members: [], rotations: entered };
  const turnTakers = direct.map((member) => ({
    ...member,
    controlModel: ([...controlled, ...direct].find(({ provider }) => provider === member.provider) ?? member).model,
    hasFailed: failed.has(member.provider),
    endangersOtherModels: !controlled.some(({ provider }) => provider === member.provider) && hasOtherModelInUse(ctx, rotations, member),
  }));
  return { members: turnTakers, rotations: entered, ...(hasAutoselect && { whyUntested: 'selection' }) };
}

/** Returns the members that take turns to serve a rotation or an autoselect on one node. */
export const turnsOnNode = sharedAcrossCases(
  ({ node, model, identity }: RouteOnNode) => JSON.stringify([node, model, identity.id]),
  function* (ctx, route): Judging<Turns> {
    // No node lists the members of a user's own route.
    if (route.model.kind !== 'rotation' && route.model.kind !== 'autoselect') return untestable('not-listed');
    if (globalIdentities(ctx.cluster).length === 0) return untestable('no-global-token');
    const found = yield* attempt(findTurns(ctx, route));
    return found.kind === 'value' ? found.value : untestable('not-listed');
  },
);
