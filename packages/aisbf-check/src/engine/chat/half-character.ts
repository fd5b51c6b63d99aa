import { attempt as attemptCall, isPlainObject, omit } from 'es-toolkit';
import { droppedFields, droppedMessageFields } from '../../contracts/release-limits.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { fetchEndpoint } from '../endpoint.js';
import { attempt, type Judging, together } from '../judging.js';
import { nodesReachedThrough } from '../nodes.js';
import { toNode } from '../probes/http.js';

// Half a character is a lone surrogate. A node cannot encode it, and counts that as a failure of each provider that it tries.

function hasHalfCharacter(value: unknown): boolean {
  if (typeof value === 'string') return !value.isWellFormed();
  return typeof value === 'object' && value !== null && Object.entries(value).flat().some(hasHalfCharacter);
}

function withoutDroppedFields({ contract }: CheckContext, body: unknown, providerTypes: readonly string[]): unknown {
  if (!isPlainObject(body) || !Array.isArray(body['messages'])) return body;
  const dropped = droppedMessageFields(contract, body, providerTypes);
  const messages = body['messages'].map((message: unknown) => (isPlainObject(message) ? omit(message, dropped) : message));
  return { ...omit(body, droppedFields(contract, body)), messages };
}

function* providerTypesOf(ctx: CheckContext, { to, chat }: HttpRequest): Judging<readonly string[]> {
  const listings = yield* together(nodesReachedThrough(ctx, to).map((node) => attempt(fetchEndpoint(ctx, toNode(node), 'providers'))));
  const providers = listings.flatMap((listing) => (listing.kind === 'value' ? [...ctx.contract.providersOf(listing.value.value)] : []));
  return providers.flatMap(([id, { type }]) => (chat?.providers?.includes(id) === false ? [] : (type ?? [])));
}

/** True if a node would pass half a character of this chat on to a provider. It lists the providers only if their types decide that. */
export function* passesOnHalfCharacter(ctx: CheckContext, request: HttpRequest): Judging<boolean> {
  const { chat, body, rawBody = [] } = request;
  if (chat === undefined || chat.providers?.length === 0) return false;
  // A raw body is sent as UTF-8, so only an escape in it can give half a character.
  const [, sent] = attemptCall((): unknown => body ?? JSON.parse(rawBody.join('').toWellFormed()));
  if (!hasHalfCharacter(sent)) return false;
  if (hasHalfCharacter(withoutDroppedFields(ctx, sent, []))) return true;
  return hasHalfCharacter(withoutDroppedFields(ctx, sent, yield* providerTypesOf(ctx, request)));
}
