import { omit, uniq } from 'es-toolkit';
import type { Expectation, Route } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Destination, Factors, HttpRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { callerOf, routesOf } from '../declared-routes.js';
import { nodeEndpoint } from '../endpoint.js';
import { type Attempt, attempt, type Judging, observe, together } from '../judging.js';
import { nodesReachedThrough, probedNodes } from '../nodes.js';
import { providerRoutingKind } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { isSkippedForMissingSetting, needMissing, withData } from '../results.js';
import { sharedAcrossCases } from '../shared.js';
import { chatWithinTimeout } from './chat-within-timeout.js';
import { lookUpDisabled } from './disabled-providers.js';
import type { Chat } from './identity-chat.js';
import { type ChatData, type ChatKind, sendAndJudgeChat } from './judge-chat.js';
import { fetchRouteProviders, type RouteProviders } from './members.js';
import { explainByMissingRole } from './role.js';
import { chatOfStandIn, rejectionOfStream } from './route-rehearsal.js';
import { sendChat, sendThroughBalancer } from './send-chat.js';
import { whyNoStream } from './streamable.js';

export interface RouteAndChat {
  readonly route: Route;
  readonly chat: Chat;
}

const kindOf = (model: ModelRef): string => (model.kind === 'provider' ? 'direct' : model.kind);

export function routeAndChatOf(ctx: CheckContext, test: Pick<TestCase, 'route' | 'identity'>): RouteAndChat | undefined {
  const route = routesOf(ctx).find(({ id }) => id === test.route);
  const identity = route && callerOf(ctx.cluster, route, test.identity ?? '');
  const model = route === undefined ? undefined : ctx.contract.parseModel(route.model);
  if (route === undefined || identity === undefined || model === undefined) return undefined;
  const promptOption = route.expect.prompt === undefined ? {} : { routePrompt: route.expect.prompt };
  const streamOption = route.expect.streaming === true ? { stream: true as const } : {};
  return { route, chat: { identity, model, lookTwice: true, ...promptOption, ...streamOption } };
}

export const destinationOf = (test: TestCase): Destination => (test.node === undefined ? { kind: 'balancer' } : toNode(test.node));

function* providerListingsOf(ctx: CheckContext, test: TestCase, { identity, model }: Chat): Judging<readonly RouteProviders[]> {
  const nodes = nodesReachedThrough(ctx, destinationOf(test));
  const listings = yield* together(nodes.map((node) => attempt(fetchRouteProviders(ctx, toNode(node), model, identity))));
  return listings.filter((listing) => listing.kind === 'value').map(({ value }) => value);
}

function* respondersOf(ctx: CheckContext, test: TestCase, chat: Chat): Judging<Pick<Partial<ChatData>, 'responders'>> {
  if (chat.model.kind !== 'autoselect') return {};
  const listings = yield* providerListingsOf(ctx, test, chat);
  return { responders: uniq(listings.flatMap(({ responders = [] }) => responders)).toSorted() };
}

export function* chatFactors(ctx: CheckContext, test: TestCase, { chat }: RouteAndChat): Judging<Factors> {
  const { model } = chat;
  if (providerRoutingKind(model) === 'direct') return { provider: model.id };
  const listings = yield* providerListingsOf(ctx, test, chat);
  return listings.length === 0 ? {} : { candidates: uniq(listings.flatMap(({ providers }) => providers)).toSorted() };
}

/**
 * Sends the chat of a route. If a stream could put a provider into cooldown, the chat is sent without streaming.
 * The check `streaming` reports the skipped stream.
 */
function* send(ctx: CheckContext, test: TestCase, { route, chat }: RouteAndChat): Judging<HttpRequest> {
  const to = destinationOf(test);
  const isUnsafeStream = chat.stream === true && (yield* whyNoStream(ctx, to, route, chat, 'declared')) !== undefined;
  const ownChat = isUnsafeStream ? omit(chat, ['stream']) : chat;
  const safeChat = (yield* chatOfStandIn(ctx, to, ownChat)) ?? ownChat;
  const first = to.kind === 'balancer' ? yield* sendThroughBalancer(ctx, safeChat) : yield* sendChat(ctx, to, safeChat);
  return yield* chatWithinTimeout(ctx, route, safeChat, first);
}

/** Returns the nodes' result for the balancer's test case too, if every node skipped the chat because the cluster file lacks a key. */
function* missingSettingResultOfNodes(ctx: CheckContext, test: TestCase, result: TestResult): Judging<TestResult<ChatKind> | undefined> {
  if (test.node !== undefined || result.status !== 'not-evaluated') return undefined;
  const direct = yield* together(probedNodes(ctx.cluster).map(({ id }) => judgeRouteChat(ctx, { ...test, node: id, entry: 'direct' })));
  return direct.every(({ result }) => isSkippedForMissingSetting(result)) ? direct[0]?.result : undefined;
}

const DEFAULT_EXPECTATION: Expectation = { status: 200 };

export interface RouteChat {
  readonly result: TestResult<ChatKind>;
  /** Undefined if nothing was sent. */
  readonly sent?: { readonly question: HttpRequest; readonly observation: Observation };
}

/** @param call a chat that was already sent, and counts as the route's own */
export function* judgeRouteCall(ctx: CheckContext, test: TestCase, call?: HttpRequest): Judging<RouteChat> {
  const routeAndChat = routeAndChatOf(ctx, test);
  if (routeAndChat === undefined)
    return { result: needMissing('a model in a known grammar', `the model of ${test.route} is not a valid model name`) };
  const { chat, route } = routeAndChat;
  const factors = yield* chatFactors(ctx, test, routeAndChat);
  const { provider, candidates } = factors;
  const data = {
    kind: kindOf(chat.model),
    ...omitUndefined({ provider, candidates }),
    ...(yield* respondersOf(ctx, test, chat)),
  };
  const sending: Attempt<HttpRequest> = call ? { kind: 'value', value: call } : yield* attempt(send(ctx, test, routeAndChat));
  if (sending.kind === 'ended') {
    const wasSpared = sending.verdict.data.because === 'would-trip-cooldown';
    const rejection = wasSpared ? yield* attempt(rejectionOfStream(ctx, destinationOf(test), chat)) : undefined;
    const result = (rejection?.kind === 'value' ? rejection.value : undefined) ?? sending.verdict;
    return { result: { ...withData<ChatKind>(result, data), factors } };
  }
  const request = sending.value;
  const sent = { question: request, observation: yield* observe(request) };
  const destination = destinationOf(test);
  const isStream = request.chat?.stream === true;
  const result = yield* sendAndJudgeChat(ctx, request, data, { ...DEFAULT_EXPECTATION, ...route.expect, streaming: isStream });
  // This reads MySQL and Redis, so that the diagnosis can later report why the provider is disabled and until when.
  if (result.code === 'in-cooldown') yield* lookUpDisabled(ctx, request);
  // This reads the types of the providers, so that the diagnosis can later recognise a known defect of the AISBF release.
  const mayBeDefect = result.code === 'internal-error' || result.data.because === 'would-trip-cooldown';
  if (mayBeDefect && destination.kind === 'node') yield* attempt(nodeEndpoint(ctx, destination.id, 'providers'));
  const response = httpResponseOf(sent.observation);
  const roleResult = yield* explainByMissingRole(ctx, destination, route, isStream ? chat : omit(chat, ['stream']), result, response);
  if (roleResult !== undefined) return { result: { ...withData<ChatKind>(roleResult, data), factors }, sent };
  const missingSettingResult = yield* missingSettingResultOfNodes(ctx, test, result);
  if (missingSettingResult !== undefined) return { result: { ...missingSettingResult, factors }, sent };
  const destinationLabel = destination.kind === 'node' ? destination.id : 'the balancer';
  const reason = `${route.id} as ${chat.identity.id} through ${destinationLabel}: ${result.reason}`;
  return { result: { ...result, reason, factors }, sent };
}

const cacheKeyOf = ({ node, identity, route }: TestCase): string => JSON.stringify([node, identity, route]);

/** Sends and judges the chat of one route, by one identity, through one node or the balancer. All checks share the result. */
export const judgeRouteChat: (ctx: CheckContext, test: TestCase) => Judging<RouteChat> = sharedAcrossCases(cacheKeyOf, judgeRouteCall);
