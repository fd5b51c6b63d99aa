import { uniq } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathRoot } from '../../model/path-root.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { decisiveExchange } from './exchanges.js';

/** What separates the failing requests from those that succeed. `chance` means that no such property was found. */
export type FailureScope =
  | { readonly by: 'method'; readonly method: string }
  | { readonly by: 'path'; readonly path: string }
  | { readonly by: 'streaming'; readonly isStream: boolean }
  | { readonly by: 'chance'; readonly failed: number; readonly of: number };

/** A single failed request shows no rule. */
const MIN_ERRORS = 2;

/**
 * Finds a property that all failing requests have and no successful one has: the method, the first 2 segments of the path, or being
 * streamed or not. The successes are those of `compared` that are not among the `errors`. Returns undefined if there is no such property.
 *
 * @example
 * `GET /api/u/alice/models` and `GET /api/u/bob/models` fail, and `GET /api/v1/models` passes. The scope is `{ by: 'path', path: '/api/u' }`.
 */
export function scopeOfErrors(
  errors: readonly ExchangeWithResponse[],
  compared: readonly ExchangeWithResponse[],
): FailureScope | undefined {
  const errorSet = new Set(errors);
  const successes = compared.filter((exchange) => !errorSet.has(exchange));
  if (errors.length < MIN_ERRORS || successes.length === 0) return undefined;

  /** Returns the value of a property if all errors share it, and no success has it. */
  function valueOnlyInErrors<Value>(propertyOf: (request: HttpRequest) => Value): Value | undefined {
    const [value, ...otherValues] = uniq(errors.map(({ request }) => propertyOf(request)));
    if (otherValues.length > 0) return undefined;
    return successes.some(({ request }) => propertyOf(request) === value) ? undefined : value;
  }

  const method = valueOnlyInErrors((request) => request.method);
  if (method !== undefined) return { by: 'method', method };
  const path = valueOnlyInErrors((request) => pathRoot(request.path));
  if (path !== undefined) return { by: 'path', path };
  const isStream = valueOnlyInErrors((request) => Boolean(request.chat?.stream));
  // Reads are never streamed, so only a chat is a control for a stream.
  const hasControl = successes.some(({ reading }) => reading.meaning.code === 'completed');
  return isStream === undefined || !hasControl ? undefined : { by: 'streaming', isStream };
}

/**
 * Returns what distinguishes the failed chats from those that passed. Only chats that got a response count. Returns undefined if all or
 * none of them failed.
 *
 * @example
 * 2 of 6 equal chats fail. The scope is `{ by: 'chance', failed: 2, of: 6 }`.
 */
export function scopeOfChats(view: RunView, chats: readonly JudgedCase[]): FailureScope | undefined {
  const errors = chats.filter(isFailedCase).flatMap((chat) => decisiveExchange(view, chat) ?? []);
  const successes = chats.filter(isPassedCase).flatMap((chat) => decisiveExchange(view, chat) ?? []);
  if (errors.length === 0 || successes.length === 0) return undefined;
  return scopeOfErrors(errors, successes) ?? { by: 'chance', failed: errors.length, of: errors.length + successes.length };
}

export const failsOnlyStreams = (scope: FailureScope | undefined): boolean => scope?.by === 'streaming' && scope.isStream;
