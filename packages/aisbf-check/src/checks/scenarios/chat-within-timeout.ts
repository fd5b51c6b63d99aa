import type { Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { chatRequest } from '../probes/chat.js';
import { timeoutsOf } from '../probes/request-timeouts.js';
import type { Chat } from './identity-chat.js';

/**
 * Returns the chat by which a route is judged. The runner waits longer for a chat that may be queued behind another one, but it cannot tell
 * which of the two blocks the node. So a chat that outlasted the user's time-out is sent again, alone on its node.
 */
export function* chatWithinTimeout(ctx: CheckContext, route: Route, chat: Chat, first: HttpRequest): Judging<HttpRequest> {
  // The check `latency` repeats a late chat itself.
  if (!hasChosenTimeout(ctx.cluster.limits, route) || first.chat === undefined || first.chat.lateAfterMs !== undefined) return first;
  const observation = yield* observe(first);
  const http = httpResponseOf(observation);
  const { headersTimeoutMs, requestTimeoutMs } = timeoutsOf(ctx, first);
  if (http?.status !== 200 || (http.headersMs <= headersTimeoutMs.ms && observation.durationMs <= requestTimeoutMs.ms)) return first;
  const { providers, sentinel, mayEndEarly } = first.chat;
  const again = chatRequest(ctx, { ...chat, to: first.to, providers, mayEndEarly, nth: 'alone', ...(sentinel && { sentinel }) });
  if (again?.chat === undefined) return first;
  const alone: HttpRequest = { ...again, isOptional: true, chat: { ...again.chat, confirms: first.key } };
  const { outcome } = yield* observe(alone);
  return outcome.kind === 'withheld' && outcome.because === 'not-asked' ? first : alone;
}
