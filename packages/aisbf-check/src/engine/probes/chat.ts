import { groupBy } from 'es-toolkit';
import type { Cluster, Identity, Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import type { CacheKeyParts, ChatTarget, ModelRef } from '../../contracts/contract.js';
import { modelName } from '../../contracts/model-grammar.js';
import { innerRouteKind } from '../../contracts/route.js';
import { LEGACY_MAX_TOKENS } from '../../contracts/useful-completion.js';
import { cacheMarker, fitsSelectionPrompt, saltedSeed, selectionMarker } from '../../model/cache-marker.js';
import { destinationName, digest, requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { memoizePerObject } from '../../model/once.js';
import type { Bearer, ChatHarm, Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { specRouteTo } from '../declared-routes.js';
import { factorsOf } from './http.js';

const NONCE_LENGTH = 20;

export interface ChatOptions {
  readonly to: Destination;
  readonly identity: Identity;
  readonly model: ModelRef;
  /** Every provider that the chat may reach, or undefined if they are unknown. */
  readonly providers: readonly string[] | undefined;
  /** The endpoint and model name to send. Defaults to those that fit the identity's declared role. */
  readonly way?: ChatTarget;
  /** Names a group of chats with unknown providers. The runner sends them one at a time and stops after the first provider failure. */
  readonly sentinel?: string;
  /** Distinguishes chats that must not share a completion. */
  readonly nth?: number | string;
  /** Uses the prompt that was generated for this other destination. By default each destination gets a different prompt. */
  readonly promptOf?: Destination;
  /** Repeats the exact prompt of another chat. By default a unique prompt is generated. */
  readonly prompt?: string;
  /** The token limit of that other chat, which is part of its cache key. */
  readonly maxTokens?: number | undefined;
  /** A route's `expect.prompt`: it replaces the usual words after the unique prefix. */
  readonly routePrompt?: string;
  readonly stream?: true;
  /** Set if the AISBF release is known to drop the end of this provider's streams. */
  readonly mayEndEarly?: true | undefined;
  /** Repeats the chat once if its response exceeds the latency limit of its routes. */
  readonly lookTwice?: true;
}

/** Returns a cluster-wide name for a user's provider, by which the runner tracks its failures. Two users may use the same provider id. */
export const userProviderName = (identity: Identity, id: string): string => `user/${identity.username ?? identity.id}/${id}`;

export const isUserProviderName = (provider: string): boolean => provider.startsWith('user/');

export { modelName };

export const ONE_WORD_PROMPT = 'please answer with the one word ok.';

/** Returns a prompt that is unique to this run. The same destination, identity, model and `nth` always give the same prompt. */
export function promptFor(ctx: CheckContext, options: Pick<ChatOptions, 'to' | 'identity' | 'model' | 'nth'>): string {
  const nonce = digest(
    [saltedSeed(ctx), destinationName(options.to), options.identity.id, modelName(options.model), options.nth ?? 0],
    NONCE_LENGTH,
  );
  return `aisbf-check ${nonce}: ${ONE_WORD_PROMPT}`;
}

/** Streams need a longer response: a single word arrives in one chunk whether or not a proxy buffers it. */
export const STREAM_PROMPT = 'please count from one to twenty in words.';

/** Applies the route's prompt or the stream prompt. It stays unique, so that no cache responds in place of the provider. */
function withCustomPrompt({ salt }: CheckContext, prompt: string, { routePrompt, stream }: ChatOptions): string {
  // Records without a salt have the prefix in a route's prompt too, and their probe keys depend on it.
  if (routePrompt !== undefined && salt !== undefined) return routePrompt + cacheMarker(prompt);
  const instruction = routePrompt ?? (stream ? STREAM_PROMPT : undefined);
  // Everything after the colon that ends the unique prefix is replaced.
  return instruction === undefined ? prompt : prompt.replace(/: .*$/, () => `: ${instruction}`);
}

export const isNestedRoute = (provider: string): boolean => innerRouteKind(provider) !== undefined;

/** Whether an autoselect may get the chat. A user may have an own rotation of the same name, which no listing shows. */
export function mayReachAutoselect({ model, identity, providers = [] }: Pick<ChatOptions, 'model' | 'identity' | 'providers'>): boolean {
  if (providerRoutingKind(model) === 'direct') return isNestedRoute(model.id);
  const areMembersKnown = model.kind === 'rotation' && identity.kind === 'global' && providers.length > 0;
  return !areMembersKnown || providers.some(isNestedRoute);
}

/** A built-in prompt needs no such marker, because it begins with a unique word. */
function withSelectionMarker(prompt: string, options: ChatOptions): string {
  const { routePrompt } = options;
  if (routePrompt === undefined || !prompt.startsWith(routePrompt) || !mayReachAutoselect(options)) return prompt;
  const marker = selectionMarker(prompt.slice(routePrompt.length));
  return fitsSelectionPrompt(routePrompt) ? routePrompt + marker : marker + routePrompt;
}

export const messagesOf = (prompt: string): CacheKeyParts['messages'] => [{ role: 'user', content: prompt }];

export function providerRoutingKind(model: ModelRef): ChatHarm['kind'] {
  if (model.kind === 'provider' || model.kind === 'user-provider') return 'direct';
  return model.kind === 'rotation' || model.kind === 'user-rotation' ? 'rotation' : 'autoselect';
}

export function directProvidersOf(model: ModelRef, identity: Identity): readonly string[] | undefined {
  if (model.kind === 'provider') return [model.id];
  return model.kind === 'user-provider' ? [userProviderName(identity, model.id)] : undefined;
}

/** Indexes the declared routes by model name. There are routes x nodes chats, so a search of all routes for each chat would be too slow. */
export const routesByModel = memoizePerObject(
  ({ cluster, contract }: CheckContext): Readonly<Partial<Record<string, readonly Route[]>>> =>
    groupBy(cluster.routes, (route) => {
      const model = contract.parseModel(route.model);
      return model === undefined ? '' : modelName(model);
    }),
);

/** Returns the highest latency limit of the routes that send this chat. Undefined if no route sends it, or one of them has no limit. */
function latencyLimitMs(ctx: CheckContext, { identity, model }: Pick<ChatOptions, 'identity' | 'model'>): number | undefined {
  const routes = (routesByModel(ctx)[modelName(model)] ?? []).filter((route) => route.identities.includes(identity.id));
  const limits = routes.flatMap((route) => route.expect.maxLatencyMs ?? []);
  return limits.length > 0 && limits.length === routes.length ? Math.max(...limits) : undefined;
}

/** Whether a route expects more of its chat than a completion: a text, a size or a time. */
export const judgesAnswer = ({ limits }: Cluster, route: Route): boolean => {
  const { prompt, content, maxTokens, maxLatencyMs } = route.expect;
  return (prompt ?? content ?? maxTokens ?? maxLatencyMs) !== undefined || hasChosenTimeout(limits, route);
};

/** Some models reject `max_tokens`, and one rejected call can start a cooldown. So only the cluster file sets a limit. */
export function tokenLimitOf(
  ctx: CheckContext,
  { model, stream, prompt }: Pick<ChatOptions, 'model' | 'stream' | 'prompt'>,
): number | undefined {
  if (ctx.legacyChats === undefined) return ctx.cluster.limits.maxAnswerTokens;
  const { usual, brief } = LEGACY_MAX_TOKENS;
  if (ctx.briefChats !== true || stream === true || prompt !== undefined) return usual;
  return routesByModel(ctx)[modelName(model)]?.some((route) => judgesAnswer(ctx.cluster, route)) ? usual : brief;
}

export const declaredRouteOf = (
  ctx: CheckContext,
  chat: Pick<ChatOptions, 'identity' | 'model' | 'stream' | 'routePrompt'>,
): Route | undefined =>
  routesByModel(ctx)[modelName(chat.model)]?.find(
    ({ identities, expect }) =>
      identities.includes(chat.identity.id) && (expect.streaming === true) === (chat.stream === true) && expect.prompt === chat.routePrompt,
  );

/**
 * Builds the chat request for a destination, identity and model. Every check uses this function, so that they all share one completion.
 * Returns undefined if the AISBF release has no endpoint where that identity can request that model. The temperature keeps its default.
 */
export function chatRequest(ctx: CheckContext, options: ChatOptions): HttpRequest | undefined {
  const { to, identity, model, nth, stream, lookTwice, ...otherOptions } = options;
  const target = options.way ?? ctx.contract.chatTarget(model, identity);
  if (target === undefined) return undefined;
  const bearer: Bearer = to.kind === 'neighbour' ? { kind: 'neighbour', name: to.name } : { kind: 'identity', id: identity.id };
  const promptOptions = { to: options.promptOf ?? to, identity, model, ...omitUndefined({ nth }) };
  const prompt = options.prompt ?? withCustomPrompt(ctx, promptFor(ctx, promptOptions), options);
  const maxTokens = options.maxTokens ?? tokenLimitOf(ctx, options);
  const body = { model: target.model, messages: messagesOf(prompt), ...omitUndefined({ max_tokens: maxTokens, stream }) };
  const httpFields = { to, bearer, method: 'POST' as const, path: target.path, body };
  const promptSource = options.promptOf === undefined ? undefined : destinationName(options.promptOf);
  // The variant tells apart chats that differ only in their prompts.
  const variant = [promptSource, nth].filter((label) => label !== undefined).join(' ');
  const lateAfterMs = latencyLimitMs(ctx, options);
  // The runner sends the repetition only after a slow response. It is built without `lookTwice`, so the recursion stops there.
  const repetition =
    lookTwice && lateAfterMs !== undefined
      ? chatRequest(ctx, { to, identity, model, nth: 'again', ...(stream ? { stream } : {}), ...otherOptions })
      : undefined;
  const providerFactor = providerRoutingKind(model) === 'direct' ? { provider: model.id } : {};
  const sentinel = options.providers === undefined ? options.sentinel : undefined;
  const route = variant === '' && to.kind !== 'neighbour' ? declaredRouteOf(ctx, options) : undefined;
  const declared = route && { route: modelName(model), call: `route ${route.id} as ${identity.id}` };
  const again = repetition === undefined ? undefined : { key: repetition.key, body: repetition.body };
  return {
    kind: 'http',
    key: requestKey({ ...httpFields, ...omitUndefined({ nth }) }),
    effect: 'spends',
    factors: { ...factorsOf(to, bearer), ...providerFactor, ...omitUndefined({ candidates: options.providers }) },
    ...httpFields,
    // The probe key leaves this marker out, as it does in older records.
    body: { ...body, messages: messagesOf(withSelectionMarker(prompt, options)) },
    chat: {
      kind: providerRoutingKind(model),
      providers: options.providers,
      ...omitUndefined({ sentinel, declared, lateAfterMs, again }),
      ...(stream ? { stream } : {}),
      ...(to.kind !== 'neighbour' && specRouteTo(ctx, model) !== undefined && { isOnSpecRoute: true }),
      ...(options.mayEndEarly ? { mayEndEarly: true } : {}),
      ...(variant === '' ? {} : { variant }),
    },
  };
}

/** Returns the key of this chat in the response cache, without the Redis prefix. */
export function cacheKeyOf(ctx: CheckContext, options: Pick<ChatOptions, 'to' | 'identity' | 'model' | 'nth'>, endpoint: string): string {
  return ctx.contract.cacheKey({
    endpoint,
    model: options.model.kind === 'provider' ? options.model.model : options.model.id,
    messages: messagesOf(promptFor(ctx, options)),
    ...omitUndefined({ maxTokens: tokenLimitOf(ctx, options) }),
  });
}
