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
 * Returns the chat request on which a route's result is based: `original`, or a repetition of it.
 *
 * The runner extends the time-out of a chat that may be queued behind another chat on its node. So a chat can succeed although it took longer
 * than the user's time-out, and the other chat may be the cause. Such a chat is sent again while nothing else runs on the node.
 */
export function* chatWithinTimeout(ctx: CheckContext, route: Route, chat: Chat, original: HttpRequest): Judging<HttpRequest> {
  if (!hasChosenTimeout(ctx.cluster.limits, route) || original.chat === undefined) return original;
  // If the route has a latency limit, the check `latency` already repeats a late chat.
  if (original.chat.lateAfterMs !== undefined) return original;
  const observation = yield* observe(original);
  const http = httpResponseOf(observation);
  const { headersTimeoutMs, requestTimeoutMs } = timeoutsOf(ctx, original);
  if (http?.status !== 200) return original;
  const wasInTime = http.headersMs <= headersTimeoutMs.ms && observation.durationMs <= requestTimeoutMs.ms;
  if (wasInTime) return original;
  // The repetition keeps the settings with which the runner protects the providers.
  const { providers, sentinel, mayEndEarly } = original.chat;
  const rebuilt = chatRequest(ctx, { ...chat, to: original.to, providers, mayEndEarly, nth: 'alone', ...(sentinel && { sentinel }) });
  if (rebuilt?.chat === undefined) return original;
  const repetition: HttpRequest = { ...rebuilt, isOptional: true, chat: { ...rebuilt.chat, confirms: original.key } };
  const { outcome } = yield* observe(repetition);
  // A replayed record of an earlier version does not contain the repetition.
  const wasNeverSent = outcome.kind === 'withheld' && outcome.because === 'not-asked';
  return wasNeverSent ? original : repetition;
}
