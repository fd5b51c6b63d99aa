import { uniq, uniqBy } from 'es-toolkit';
import type { Member } from '../../contracts/contract.js';
import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import { membersBefore, type RankedMember } from '../../contracts/route.js';
import { memberName } from '../../model/member-result.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Spec } from '../../model/spec.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, type Responses, valueFrom } from '../judging.js';
import { identityOf, nodesReachedThrough } from '../nodes.js';
import { modelName } from '../probes/chat.js';
import { controlledRoute } from './controlled-route.js';
import { modelOfRequest, reportedModelOf } from './responders.js';

// Results and findings rest on this file, so it claims only what a completion shows. For the guard, `failover.ts` adds the worst case.

/** Says how a route has served one chat. */
export interface Service {
  /** The members that may have written the completion. It is empty if the completion fits none. */
  readonly responders: readonly Member[];
  /** The members that the route prefers to each responder. */
  readonly passedOver: readonly Member[];
}

const DATE_SUFFIX = /^-\d{4}[\d-]*$/;

const namesProvider = ({ reading }: Exchange): boolean => reading.meaning.servedBy !== undefined;
const isUnstreamed = ({ request }: Exchange): boolean => request.chat?.stream !== true;

function fittingMembers(ctx: CheckContext, members: readonly RankedMember[], directChats: readonly Exchange[], chat: Exchange) {
  const { servedBy } = chat.reading.meaning;
  const reported = reportedModelOf(chat) ?? '';
  function mayHaveWritten({ provider }: Member): boolean {
    if (servedBy !== undefined) return provider === servedBy;
    // Some types of provider name themselves in each completion that is not streamed.
    const own = directChats.filter((direct) => direct.request.factors.provider === provider && isUnstreamed(direct));
    return !(isUnstreamed(chat) && own.length > 0 && own.every(namesProvider));
  }
  const candidates = members.filter(mayHaveWritten);
  // A configured name may be an alias, so a direct chat shows what the member reports.
  const aliased = directChats
    .filter((direct) => reportedModelOf(direct) === reported)
    .flatMap(({ request }) => modelOfRequest(ctx, request) ?? []);
  // A provider may append a version. But `gpt-4o-mini-2024` is no version of `gpt-4o` if the route has `gpt-4o-mini` too.
  const contained = candidates.map(({ model }) => model).filter((model) => reported.includes(model));
  const isLongest = (model: string): boolean => !contained.some((other) => other !== model && other.includes(model));
  // A stream may report a date that the member's direct chats lack.
  const isDatedInStream = (model: string): boolean => !isUnstreamed(chat) && DATE_SUFFIX.test(reported.replace(model, ''));
  const named = contained.filter((model) => isLongest(model) || isDatedInStream(model));
  const fitting = candidates.filter((one) => named.includes(one.model) || aliased.some((model) => modelName(model) === memberName(one)));
  return fitting.length === 0 && servedBy !== undefined ? candidates : fitting;
}

/**
 * Reads from a completion which members may have written it, and which the route has passed over.
 * @param choices the members of each rotation that the chat may have used
 * @param directChats these show how each member marks its completions
 * @example A rotation prefers `oak/large` to `elm/small`, and the completion reports `small-2026`. So it has passed over `oak/large`.
 */
export function serviceOf(
  ctx: CheckContext,
  choices: readonly (readonly RankedMember[])[],
  directChats: readonly Exchange[],
  chat: Exchange,
): Service {
  const completed = directChats.filter(({ reading }) => reading.meaning.code === 'completed');
  const responders = fittingMembers(ctx, choices.flat(), completed, chat);
  // An option of an autoselect whose members are not listed may prefer the responder.
  const tried = choices.some(({ length }) => length === 0) ? [] : membersBefore(choices, responders);
  // A chat cannot reach a provider that the team has switched off.
  const passedOver = tried.filter(({ provider }) => chat.request.chat?.providers?.includes(provider));
  return { responders: uniqBy(responders, memberName), passedOver: uniqBy(passedOver, memberName) };
}

/** Returns the rotation or autoselect of a completed chat. No node lists the members of a user's own route. */
export function listedRouteOf(ctx: CheckContext, { request, reading }: Exchange) {
  const model = request.chat !== undefined && reading.meaning.code === 'completed' ? modelOfRequest(ctx, request) : undefined;
  return model?.kind === 'rotation' || model?.kind === 'autoselect' ? model : undefined;
}

/** Uses the listings and control chats that have preceded a chat, and sends nothing. Returns undefined if the members are unknown. */
export function serviceIn(ctx: CheckContext, responses: Responses, request: HttpRequest): Service | undefined {
  const observation = responses.get(request.key);
  const chat = observation && exchangeOf(request, observation);
  const model = chat && listedRouteOf(ctx, chat);
  const identity = identityOf(ctx.cluster, request.factors.identity ?? '') ?? ctx.cluster.identities[0];
  if (chat === undefined || model === undefined || identity === undefined) return undefined;
  const servingNode = chat.http?.servedBy?.node;
  const nodes = nodesReachedThrough(ctx, request.to).filter((node) => servingNode === undefined || node === servingNode);
  const lookups = nodes.map((node) => valueFrom(attempt(controlledRoute(ctx, { node, model, identity })), responses));
  const routes = lookups.flatMap((lookup) => (lookup?.kind === 'value' ? lookup.value : []));
  if (routes.length < nodes.length) return undefined;
  const choices = routes.flatMap((route) => route.choices.map(({ members }) => members));
  const controls = routes.flatMap((route) => [...route.controls.values()].map((control) => control.chat));
  return serviceOf(ctx, choices, controls, chat);
}

/** Returns the providers that may have written the completion of a chat that has been sent. It is empty if they are unknown. */
export function* servingProvidersOf(ctx: CheckContext, request: HttpRequest): Judging<readonly string[]> {
  const { responders = [] } = serviceIn(ctx, yield [request], request) ?? {};
  return uniq(responders.map(({ provider }) => provider));
}

/** True if a spare's reply is no news: `answeredBy` names that spare, or the spec accepts a reply that the cache may have kept for long. */
export function acceptsSpare({ steps }: Spec, { responders, passedOver }: Service): boolean {
  const named = steps.flatMap(({ expect }) => expect.flatMap((one) => (one.kind === 'answeredBy' ? one.providers : [])));
  const isNamedSpare = ({ provider }: Member): boolean => named.includes(provider) && passedOver.some((one) => one.provider !== provider);
  return responders.every(isNamedSpare) || steps.some(({ action }) => action.kind === 'chat' && action.allowsCache);
}

/** The service of a declared test's own chat. `call` names the test on all its targets. */
export interface TestService extends Service {
  readonly call: string;
  readonly node: string | undefined;
}

/** Returns the name of the declared test whose own chat through a route this is. */
export const testOfRouteChat = ({ chat, testsMember }: HttpRequest): string | undefined =>
  chat?.kind === 'direct' || testsMember || chat?.repeatsFailover ? undefined : chat?.declared?.call;

export const passesOver = ({ passedOver }: Service, provider: string): boolean => passedOver.some((one) => one.provider === provider);

/** One failover may follow a stray error. */
const MIN_TESTS = 2;

/**
 * Returns the chats that set a node apart: it has passed over the provider for at least 2 tests, and another node has served each of
 * them without doing so. Otherwise the result is empty.
 */
export function failoversOnlyOn<S extends TestService>(services: readonly S[], node: string, provider: string): readonly S[] {
  function isServedElsewhere({ call, passedOver }: S): boolean {
    const isPreferred = (member: Member): boolean => passedOver.some((one) => memberName(one) === memberName(member));
    const elsewhere = services.filter((other) => other.call === call && other.node !== undefined && other.node !== node);
    // Another step of the spec may be passed over on every node.
    const differing = elsewhere.filter((other) => !elsewhere.some((one) => one.node === other.node && passesOver(one, provider)));
    return differing.some(({ responders }) => responders.length > 0 && responders.every(isPreferred));
  }
  const failovers = services.filter((one) => one.node === node && passesOver(one, provider) && isServedElsewhere(one));
  return uniqBy(failovers, ({ call }) => call).length >= MIN_TESTS ? failovers : [];
}
