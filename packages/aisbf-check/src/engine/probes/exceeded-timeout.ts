import type { Timeout } from '../../cluster-file/timeouts.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import type { CheckContext } from '../check.js';
import { timeoutsOf } from './request-timeouts.js';

/** Returns the time-out that ended a probe, if one did. */
export function exceededTimeout(ctx: CheckContext, { question, outcome, durationMs }: Observation): Timeout | undefined {
  if (outcome.kind !== 'unanswered') return undefined;
  const { limits } = ctx.cluster;
  if (outcome.class === 'store-timeout') return { ms: limits.storeTimeoutMs, key: 'limits.storeTimeoutMs' };
  if (outcome.class === 'connect-timeout') return { ms: limits.connectTimeoutMs, key: 'limits.connectTimeoutMs' };
  if (!isTimeout(outcome.class) || question.kind !== 'http') return undefined;
  const { headersTimeoutMs, bodyTimeoutMs, requestTimeoutMs } = timeoutsOf(ctx, question);
  if (outcome.class === 'body-timeout')
    return outcome.partial?.wasStreaming || durationMs >= requestTimeoutMs.ms ? requestTimeoutMs : bodyTimeoutMs;
  return requestTimeoutMs.ms < headersTimeoutMs.ms ? requestTimeoutMs : headersTimeoutMs;
}
