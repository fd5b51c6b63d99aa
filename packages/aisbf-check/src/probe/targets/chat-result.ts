import { difference } from 'es-toolkit';
import type { ChatMeaning } from '../../contracts/contract.js';
import { interpretResponse } from '../../contracts/reading.js';
import { asksForStream } from '../../contracts/stream-only.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';

export type ChatResult =
  | {
      readonly kind: 'meaning';
      readonly code: ChatMeaning['code'];
      readonly reachedProvider: boolean;
      readonly status: number;
      readonly late?: boolean;
      /** The route has several providers. The first one failed, and another responded. */
      readonly failedOver?: boolean;
      /** The members of a failed rotation against which the node has counted failures. */
      readonly countedProviders?: readonly string[];
      /** The other members of that rotation, whose counts the node gives as 0. */
      readonly uncountedProviders?: readonly string[];
      /** The provider rejected a plain chat, and said that its model only streams. */
      readonly needsStream?: boolean;
    }
  | { readonly kind: 'unanswered'; readonly class: ErrorClass };

/** After these errors no connection existed, so no provider was called. */
export const NEVER_SENT: ReadonlySet<ErrorClass> = new Set([
  'refused',
  'connect-timeout',
  'dns',
  'tls',
  'unreachable',
  'proxy',
  'observer',
]);

/** Returns undefined if the chat was skipped. */
export function chatResultOf(request: HttpRequest, outcome: Outcome, late = false): ChatResult | undefined {
  if (outcome.kind === 'withheld') return undefined;
  if (outcome.kind === 'unanswered') return { kind: 'unanswered', class: outcome.class };
  const { status, meaning } = interpretResponse(request, outcome);
  if (status === undefined) return undefined;
  return {
    kind: 'meaning',
    // A node counts an empty completion as a success, so it will not disable the provider for it.
    code: meaning.isEmpty === true ? 'completed' : meaning.code,
    reachedProvider: meaning.reachedProvider,
    status,
    ...(late ? { late } : {}),
    ...(meaning.failedOver === true ? { failedOver: true } : {}),
    ...(meaning.countedProviders && { countedProviders: meaning.countedProviders }),
    ...(meaning.failedProviders && { uncountedProviders: difference(meaning.failedProviders, meaning.countedProviders ?? []) }),
    ...(request.chat?.stream !== true && asksForStream(meaning) && { needsStream: true }),
  };
}

/** True if the response says that the node has counted no failure of this provider. */
export const isUncounted = (result: ChatResult, provider: string): boolean =>
  result.kind === 'meaning' && result.uncountedProviders?.includes(provider) === true;

export const isLateCompletion = (result: ChatResult | undefined): boolean =>
  result?.kind === 'meaning' && result.code === 'completed' && result.late === true;
