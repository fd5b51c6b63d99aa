import { z } from 'zod';
import { httpResponseOf, responseView } from '../../contracts/http-response.js';
import { readResponse } from '../../contracts/reading.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { shortened } from '../../model/shortened.js';
import type { ProbeResult } from '../../model/test-result.js';
import { unknown } from '../core/results.js';

/** What a response says of the size of its request. */

/** Nodes say what is wrong under one of these names, in words or as a list of fields; gateways that speak JSON use others. */
const problem = z.union([z.string().min(1), z.array(z.looseObject({ msg: z.string() })).min(1)]);
const complaint = z.union([z.looseObject({ detail: problem }), z.looseObject({ error: problem })]);
const saysWhatIsWrong = (json: unknown): boolean => complaint.safeParse(json).success;

/** Who is turned away at the door gets a response before the body is read. */
const AT_THE_DOOR: readonly number[] = [401, 403, 429];
export const TOO_LARGE = 413;

interface OtherReason {
  readonly because: string;
  readonly words: string;
}

/** Why a request of any size may fail. */
const OTHER_REASONS: Readonly<Record<number, OtherReason>> = {
  429: { because: 'rate-limited', words: 'this client is rate-limited' },
  // A large request takes longer.
  504: { because: 'gateway-timeout', words: 'a proxy gives up waiting for a node' },
};

export const TIMEOUT: OtherReason = { because: 'timeout', words: 'no response came in time' };

export function otherReason(observation: Observation): OtherReason | undefined {
  const { outcome } = observation;
  if (outcome.kind === 'unanswered' && isTimeout(outcome.class)) return TIMEOUT;
  return OTHER_REASONS[httpResponseOf(observation)?.status ?? 0];
}

/** A failure that neither proves nor excludes a size limit. */
export const provesNothing = ({ because, words }: OtherReason, declared: number, evidence: readonly string[]): ProbeResult =>
  unknown('inconclusive', `a request of ${declared} bytes failed, but that proves no size limit: ${words}`, evidence, {
    because,
    declared,
  });

/** Whether a node read it: it says in JSON what is wrong with the model. */
export function isRead(observation: Observation): boolean {
  const http = httpResponseOf(observation);
  return (
    http !== undefined &&
    http.status < 500 &&
    ![...AT_THE_DOOR, TOO_LARGE].includes(http.status) &&
    saysWhatIsWrong(responseView(http).json)
  );
}

export function wordsOf(observation: Observation): string {
  const { status, words } = readResponse(observation.question, observation.outcome);
  if (status !== undefined) return `HTTP ${status} ${shortened(words, 80)}`.trim();
  return observation.outcome.kind === 'unanswered' ? `no response (${observation.outcome.class})` : 'not sent';
}
