import type { Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { chatRequest } from '../probes/chat.js';
import { timeoutsOf } from '../probes/request-timeouts.js';
import type { Chat } from './identity-chat.js';

/**
 * Repeats a chat that succeeded but exceeded the user's time-out. Returns the request to judge: the repetition, or else `original`.
 *
 * A chat may be queued behind another chat on its node, so the runner waits longer than the user's time-out. The other chat may then be
 * the cause of the delay. The repetition is therefore sent while nothing else runs on the node.
 */
export function* chatWithinTimeout(ctx: CheckContext, route: Route, chat: Chat, original: HttpRequest): Judging<HttpRequest> {
  if (!hasChosenTimeout(ctx.cluster.limits, route) || original.chat === undefined) return original;
  // The check `latency` already repeats a late chat if the route has a latency limit.
  const hasLatencyLimit = original.chat.lateAfterMs !== undefined;
  if (hasLatencyLimit) return original;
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
  // Records of earlier versions do not contain the repetition.
  const wasNeverSent = outcome.kind === 'withheld' && outcome.because === 'not-asked';
  return wasNeverSent ? original : repetition;
}
