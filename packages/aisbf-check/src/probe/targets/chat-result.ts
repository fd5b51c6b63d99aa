import type { ChatMeaning } from '../../contracts/contract.js';
import { readResponse } from '../../contracts/reading.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** What became of one chat, reduced to what harm is judged by. */
export type ChatResult =
  | {
      readonly kind: 'meaning';
      readonly code: ChatMeaning['code'];
      readonly reachedProvider: boolean;
      readonly status: number;
      /** It took longer than its routes accept. */
      readonly late?: boolean;
      /** A rotation's first choice failed, and another member answered. */
      readonly failedOver?: boolean;
    }
  | { readonly kind: 'unanswered'; readonly class: ErrorClass };

/** The connection was never made, so no provider can have been asked. */
export const NEVER_SENT: ReadonlySet<ErrorClass> = new Set([
  'refused',
  'connect-timeout',
  'dns',
  'tls',
  'unreachable',
  'proxy',
  'observer',
]);

/** The result of an outcome, undefined for one that was not sent. `late`: it took longer than its routes accept. */
export function chatResultOf(request: HttpRequest, outcome: Outcome, late = false): ChatResult | undefined {
  if (outcome.kind === 'withheld') return undefined;
  if (outcome.kind === 'unanswered') return { kind: 'unanswered', class: outcome.class };
  const { status, meaning: meant } = readResponse(request, outcome);
  if (status === undefined) return undefined;
  return {
    kind: 'meaning',
    // A node counts an empty completion as a success, so further chats cannot start a cooldown.
    code: meant.isEmpty === true ? 'completed' : meant.code,
    reachedProvider: meant.reachedProvider,
    status,
    ...(late ? { late } : {}),
    ...(meant.failedOver === true ? { failedOver: true } : {}),
  };
}

/** The answer was right, and came too late. */
export const isLateCompletion = (result: ChatResult): boolean =>
  result.kind === 'meaning' && result.code === 'completed' && result.late === true;
