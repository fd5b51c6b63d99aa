import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { isFailedCase, isPassedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathRoot } from '../../model/path-root.js';
import { decisiveExchange } from './exchanges.js';

/** What separates the failing requests from those that succeed. `chance` means that no property of the requests does. */
export type FailureScope =
  | { readonly by: 'method'; readonly method: string }
  | { readonly by: 'path'; readonly path: string }
  | { readonly by: 'streaming'; readonly isStream: boolean }
  | { readonly by: 'chance'; readonly failed: number; readonly of: number };

/** Finds a property that all failing requests have and no other request has. */
export function scopeOfErrors(errors: readonly ExchangeWithResponse[], all: readonly ExchangeWithResponse[]): FailureScope | undefined {
  const failing = new Set(errors);
  const successes = all.filter((exchange) => !failing.has(exchange));
  if (errors.length < 2 || successes.length === 0) return undefined;
  const exclusiveValue = <T>(read: (request: ExchangeWithResponse['request']) => T): T | undefined => {
    const [value, secondValue] = unique(errors.map(({ request }) => read(request)));
    return secondValue === undefined && !successes.some(({ request }) => read(request) === value) ? value : undefined;
  };
  const method = exclusiveValue((request) => request.method);
  if (method !== undefined) return { by: 'method', method };
  const path = exclusiveValue((request) => pathRoot(request.path));
  if (path !== undefined) return { by: 'path', path };
  const isStream = exclusiveValue((request) => Boolean(request.chat?.stream));
  return isStream === undefined ? undefined : { by: 'streaming', isStream };
}

/** Returns what distinguishes the failed chats from those that passed, or undefined if all or none failed. */
export function scopeOfChats(view: RunView, chats: readonly JudgedCase[]): FailureScope | undefined {
  const exchangesOf = (cases: readonly JudgedCase[]) => cases.flatMap((testCase) => decisiveExchange(view, testCase) ?? []);
  const [errors, successes] = [exchangesOf(chats.filter(isFailedCase)), exchangesOf(chats.filter(isPassedCase))];
  if (errors.length === 0 || successes.length === 0) return undefined;
  return scopeOfErrors(errors, successes) ?? { by: 'chance', failed: errors.length, of: errors.length + successes.length };
}

export const failsOnlyStreams = (scope: FailureScope | undefined): boolean => scope?.by === 'streaming' && scope.isStream;
