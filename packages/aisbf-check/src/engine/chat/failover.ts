import { isPlainObject, uniqBy } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import { reportedUsage } from '../../contracts/completion-details.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { type ExchangeWithResponse, exchangeOf, hasResponse } from '../../contracts/exchange.js';
import { COOLDOWN_FAILURES, failuresIfRejected } from '../../contracts/failure-counts.js';
import { modelInPath } from '../../contracts/provider-endpoints.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, observe, together } from '../judging.js';
import { identityOf, nodesReachedThrough } from '../nodes.js';
import { modelName, routesByModel } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { sharedAcrossCases } from '../shared.js';
import { controlChatOf } from './controls.js';
import { fetchRouteProviders } from './members.js';

// A node counts a member's rejection even if another member then answers. Most responses do not say which one did.

/** What a completed chat of a route may have done to the failure counts of one node. */
export interface Failover {
  readonly node: string;
  /** Set if it is certain which provider answered through this node. */
  readonly answeredBy: string | undefined;
  /** `reset` is a direct chat. Once it completes, the count is 0 again. */
  readonly passedOver: readonly { readonly provider: string; readonly failures: number; readonly reset: HttpRequest | undefined }[];
}

function modelOf({ contract }: CheckContext, { path, body }: HttpRequest): ModelRef | undefined {
  const name = isPlainObject(body) ? body['model'] : undefined;
  return typeof name === 'string' ? (modelInPath(path, name) ?? contract.parseModel(name)) : undefined;
}

/** A provider may report another name than the configured one, such as one with a version. Its control chat shows that name. */
function* reportedNameOf(ctx: CheckContext, node: string, member: Member): Judging<string | undefined> {
  const [control] = yield* controlChatOf(ctx, toNode(node), member);
  const model = control && modelOf(ctx, control);
  if (control === undefined || model?.kind !== 'provider' || model.model !== member.model) return undefined;
  const { http } = exchangeOf(control, yield* observe(control));
  return (http && reportedUsage(http).model) ?? undefined;
}

/** Returns the members that may have answered. In doubt these are all of them. */
function answerersOf(members: readonly Member[], names: readonly (string | undefined)[], { http, reading }: ExchangeWithResponse) {
  const { servedBy } = reading.meaning;
  const reported = reportedUsage(http).model ?? '';
  const namedModels = members.filter(({ model }, index) => (names[index] ?? model) === reported).map(({ model }) => model);
  const named = members.filter(({ provider, model }, index) => {
    if (servedBy !== undefined) return provider === servedBy;
    if (namedModels.length === 0) return model === reported;
    return names[index] === undefined ? namedModels.includes(model) : names[index] === reported;
  });
  return named.length > 0 ? named : members;
}

interface RouteOnNode {
  readonly node: string;
  readonly model: ModelRef;
  readonly identity: Identity;
}

const membersWithReportedNames = sharedAcrossCases(
  ({ node, model, identity }: RouteOnNode) => JSON.stringify([node, model, identity.id]),
  function* (ctx, { node, model, identity }) {
    const route = yield* fetchRouteProviders(ctx, toNode(node), model, identity);
    const members = route.responding ?? route.members;
    const isControlled = (member: Member): boolean =>
      route.members.find(({ provider }) => provider === member.provider)?.model === member.model;
    const names: (string | undefined)[] = [];
    for (const member of members) names.push(isControlled(member) ? yield* reportedNameOf(ctx, node, member) : undefined);
    return { members, names };
  },
);

function* failoverOn(
  ctx: CheckContext,
  node: string,
  model: ModelRef,
  chat: ExchangeWithResponse,
  isOnlyNode: boolean,
): Judging<readonly Failover[]> {
  const { key, factors, chat: harm } = chat.request;
  const identity = identityOf(ctx.cluster, factors.identity ?? '') ?? ctx.cluster.identities[0];
  if (identity === undefined || harm === undefined) return [];
  const { members, names } = yield* membersWithReportedNames(ctx, { node, model, identity });
  const answerers = answerersOf(members, names, chat);
  // Members of equal weight take turns, so each may have come before the other.
  const mayPrecede = (member: Member) => (answerer: Member) =>
    member.provider !== answerer.provider && (member.weight ?? Number.POSITIVE_INFINITY) >= (answerer.weight ?? 0);
  const isPreferredToAll = ({ weight = 0 }: Member): boolean => answerers.every((answerer) => weight > (answerer.weight ?? weight));
  const tried = uniqBy(
    members.filter((member) => answerers.some(mayPrecede(member))),
    (member) => `${member.provider}/${member.model}`,
  );
  const passedOver: Failover['passedOver'][number][] = [];
  for (const member of tried) {
    const [reset] = yield* controlChatOf(ctx, toNode(node), member, `after ${key}`);
    // After a certain failover, the next rejection may be that of an application. So the count is cleared at once.
    const failures = isPreferredToAll(member) ? COOLDOWN_FAILURES - 1 : failuresIfRejected(harm);
    passedOver.push({ provider: member.provider, failures, reset });
  }
  const [answerer, ...others] = uniqBy(answerers, ({ provider }) => provider);
  return [{ node, answeredBy: isOnlyNode && others.length === 0 ? answerer?.provider : undefined, passedOver }];
}

/** Reads only responses that the run already has. A built-in plain chat hides no rejection, because each member has accepted its like. */
export function* failoversOf(ctx: CheckContext, request: HttpRequest): Judging<readonly Failover[]> {
  const { chat, step, to } = request;
  const model = chat === undefined || chat.kind === 'direct' || !chat.providers?.length ? undefined : modelOf(ctx, request);
  if (model === undefined || to.kind === 'neighbour') return [];
  const hasOwnPrompt = routesByModel(ctx)[modelName(model)]?.some(({ expect }) => expect.prompt !== undefined) === true;
  if (step === undefined && chat?.stream !== true && !hasOwnPrompt) return [];
  const exchange = exchangeOf(request, yield* observe(request));
  if (!hasResponse(exchange) || exchange.reading.meaning.code !== 'completed') return [];
  const servingNode = exchange.http.servedBy?.node;
  const nodes = nodesReachedThrough(ctx, to).filter((node) => servingNode === undefined || node === servingNode);
  const attempts = yield* together(nodes.map((node) => attempt(failoverOn(ctx, node, model, exchange, nodes.length === 1))));
  return attempts.flatMap((one) => (one.kind === 'value' ? one.value : []));
}
