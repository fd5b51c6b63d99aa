import { z } from 'zod';
import { httpResponseOf, responseView } from '../../../contracts/http-response.js';
import { interpretResponse } from '../../../contracts/reading.js';
import { unknown } from '../../../engine/results.js';
import { failureText } from '../../../model/failure-text.js';
import { isTimeout } from '../../../model/lost-connection.js';
import type { Observation } from '../../../model/observation.js';
import { shortenInMiddle } from '../../../model/shortened.js';
import type { ProbeResult } from '../../../model/test-result.js';

/** Nodes report an error under `detail` or `error`, as a text or a list of fields. Gateways that return JSON use other names. */
const errorDetailSchema = z.union([z.string().min(1), z.array(z.looseObject({ msg: z.string() })).min(1)]);
const nodeErrorSchema = z.union([z.looseObject({ detail: errorDetailSchema }), z.looseObject({ error: errorDetailSchema })]);
const isNodeError = (json: unknown): boolean => nodeErrorSchema.safeParse(json).success;

/** These statuses are returned before the body is read. */
const EARLY_REJECTIONS: readonly number[] = [401, 403, 429];
export const TOO_LARGE = 413;
const MAX_QUOTED_CHARS = 80;

/** A cause of failure that has nothing to do with a size limit: its id in the result's data, and its description. */
interface UnrelatedFailure {
  readonly because: string;
  readonly description: string;
}

/** The statuses that a request of any size may get. */
const UNRELATED_FAILURES: Readonly<Record<number, UnrelatedFailure>> = {
  429: { because: 'rate-limited', description: 'this client is rate-limited' },
  // A large request takes longer, so it may time out without hitting a limit.
  504: { because: 'gateway-timeout', description: 'a proxy gives up waiting for a node' },
};

export const TIMEOUT: UnrelatedFailure = { because: 'timeout', description: 'no response came in time' };

export function unrelatedFailureOf(observation: Observation): UnrelatedFailure | undefined {
  const { outcome } = observation;
  if (outcome.kind === 'unanswered' && isTimeout(outcome.class)) return TIMEOUT;
  return UNRELATED_FAILURES[httpResponseOf(observation)?.status ?? 0];
}

export const inconclusiveSizeResult = (
  { because, description }: UnrelatedFailure,
  sentBytes: number,
  declared: number,
  evidence: readonly string[],
): ProbeResult =>
  unknown('inconclusive', `a request of ${sentBytes} bytes failed, but that proves no size limit: ${description}`, evidence, {
    because,
    declared,
  });

/** Whether a node read the whole request. The request names an unknown model on purpose, so a node's JSON error proves that it was read. */
export function wasBodyRead(observation: Observation): boolean {
  const http = httpResponseOf(observation);
  if (http === undefined || http.status >= 500) return false;
  if (http.status === TOO_LARGE || EARLY_REJECTIONS.includes(http.status)) return false;
  return isNodeError(responseView(http).json);
}

export function describeSizeResponse(observation: Observation): string {
  const { question, outcome } = observation;
  const { status, words } = interpretResponse(question, outcome);
  if (status !== undefined) return `HTTP ${status} ${shortenInMiddle(words, MAX_QUOTED_CHARS)}`.trim();
  return outcome.kind === 'unanswered' ? `no response (${failureText(outcome.class)})` : 'not sent';
}
