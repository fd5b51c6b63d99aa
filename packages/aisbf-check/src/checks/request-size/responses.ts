import { z } from 'zod';
import { httpResponseOf, responseView } from '../../contracts/http-response.js';
import { readResponse } from '../../contracts/reading.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { shortened } from '../../model/shortened.js';
import type { ProbeResult } from '../../model/test-result.js';
import { unknown } from '../core/results.js';

// Decides from a response whether the size of its request was accepted.

/** Nodes report an error under `detail` or `error`, as a text or a list of fields. Gateways that return JSON use other names. */
const errorDetailSchema = z.union([z.string().min(1), z.array(z.looseObject({ msg: z.string() })).min(1)]);
const nodeErrorSchema = z.union([z.looseObject({ detail: errorDetailSchema }), z.looseObject({ error: errorDetailSchema })]);
const isNodeError = (json: unknown): boolean => nodeErrorSchema.safeParse(json).success;

/** These statuses are returned before the body is read. */
const EARLY_REJECTIONS: readonly number[] = [401, 403, 429];
export const TOO_LARGE = 413;

/** A cause of failure that has nothing to do with a size limit: its id in the result's data, and its description. */
interface UnrelatedFailure {
  readonly because: string;
  readonly words: string;
}

/** The statuses that a request of any size may get. */
const UNRELATED_FAILURES: Readonly<Record<number, UnrelatedFailure>> = {
  429: { because: 'rate-limited', words: 'this client is rate-limited' },
  // A large request takes longer, so it may time out without hitting a limit.
  504: { because: 'gateway-timeout', words: 'a proxy gives up waiting for a node' },
};

export const TIMEOUT: UnrelatedFailure = { because: 'timeout', words: 'no response came in time' };

export function unrelatedFailureOf(observation: Observation): UnrelatedFailure | undefined {
  const { outcome } = observation;
  if (outcome.kind === 'unanswered' && isTimeout(outcome.class)) return TIMEOUT;
  return UNRELATED_FAILURES[httpResponseOf(observation)?.status ?? 0];
}

/** Returns the result for a failure that neither proves nor excludes a size limit. */
export const inconclusiveSizeResult = ({ because, words }: UnrelatedFailure, declared: number, evidence: readonly string[]): ProbeResult =>
  unknown('inconclusive', `a request of ${declared} bytes failed, but that proves no size limit: ${words}`, evidence, {
    because,
    declared,
  });

/** Whether a node read the whole request. The proof is its JSON error about the unknown model in the body. */
export function wasBodyRead(observation: Observation): boolean {
  const http = httpResponseOf(observation);
  return (
    http !== undefined &&
    http.status < 500 &&
    ![...EARLY_REJECTIONS, TOO_LARGE].includes(http.status) &&
    isNodeError(responseView(http).json)
  );
}

/** Describes a response in a few words, for a reason. */
export function describeSizeResponse(observation: Observation): string {
  const { status, words } = readResponse(observation.question, observation.outcome);
  if (status !== undefined) return `HTTP ${status} ${shortened(words, 80)}`.trim();
  return observation.outcome.kind === 'unanswered' ? `no response (${observation.outcome.class})` : 'not sent';
}
