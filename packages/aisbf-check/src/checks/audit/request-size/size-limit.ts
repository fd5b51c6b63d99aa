import type { Identity } from '../../../cluster-file/cluster.js';
import { httpResponseOf } from '../../../contracts/http-response.js';
import type { CheckContext } from '../../../engine/check.js';
import { end, type Judging, observeAll } from '../../../engine/judging.js';
import { unknown } from '../../../engine/results.js';
import type { Observation } from '../../../model/observation.js';
import type { Destination } from '../../../model/probe-request.js';
import type { RequestSizeKind } from './kind.js';
import { describeSizeResponse, inconclusiveSizeResult, TOO_LARGE, unrelatedFailureOf, wasBodyRead } from './responses.js';
import { SMALL_BODY_BYTES, sizedChat } from './sized-chat.js';

/** The refused size is divided by these numbers to narrow down the real limit. */
const DIVISORS = [2, 4, 16, 64, 256] as const;
/** The refused request is repeated this often, because a broken connection or a node that is down also makes a request fail. */
const REPETITIONS = 3;

export const SEARCH_REQUESTS = REPETITIONS + DIVISORS.length;

const bytesOf = (observations: readonly Observation[]): readonly number[] =>
  observations.flatMap(({ question }) => (question.kind === 'http' ? (question.bodyBytes ?? []) : []));

export interface SizeLimit {
  readonly data: RequestSizeKind['data'];
  readonly description: string;
  readonly evidence: readonly string[];
}

/**
 * Confirms that a size was refused, and narrows down the limit. Ends the test case if no limit can be proven.
 *
 * @param sentBytes the size of `firstRefusal`; nodes of a large cluster get less than the declared size
 */
export function* findSizeLimit(
  ctx: CheckContext,
  to: Destination,
  identity: Identity,
  sentBytes: number,
  firstRefusal: Observation,
): Judging<SizeLimit> {
  const declaredBytes = ctx.cluster.entry?.maxBodyBytes ?? sentBytes;
  const repetitions = Array.from({ length: REPETITIONS }, (_, nth) => sizedChat(ctx, to, identity, sentBytes, nth + 1));
  const smallerSizes = new Set(DIVISORS.map((divisor) => Math.max(SMALL_BODY_BYTES, Math.floor(sentBytes / divisor))));
  const smallerRequests = [...smallerSizes].map((bytes) => sizedChat(ctx, to, identity, bytes, 1));
  const repeatedObservations = yield* observeAll(repetitions);
  const smallerObservations = yield* observeAll(smallerRequests);
  const observations = [firstRefusal, ...repeatedObservations, ...smallerObservations];
  const evidence = observations.map(({ question }) => question.key);
  const refusals = observations.filter((observation) => !wasBodyRead(observation) && unrelatedFailureOf(observation) === undefined);
  const unrelatedFailure = observations.map(unrelatedFailureOf).find((failure) => failure !== undefined);
  // A 413 proves a limit even if other requests failed for unrelated reasons, such as a time-out.
  // Other refusals are less clear: if a node refuses a large request by closing the connection, the balancer reports only a closed connection.
  const hasExplicitRefusal = refusals.some((refusal) => httpResponseOf(refusal)?.status === TOO_LARGE);
  if (unrelatedFailure !== undefined && !hasExplicitRefusal)
    end(inconclusiveSizeResult(unrelatedFailure, sentBytes, declaredBytes, evidence));
  const largestAccepted = Math.max(0, ...bytesOf(observations.filter(wasBodyRead)));
  const smallestRefused = Math.min(...bytesOf(refusals));
  // With a limit, every accepted size is below every refused one. With an intermittent failure it is not.
  if (largestAccepted === 0 || largestAccepted >= smallestRefused)
    end(
      unknown(
        'inconclusive',
        `requests of up to ${sentBytes} bytes fail, but not from a certain size on, so no limit is proven`,
        evidence,
        {
          because: 'intermittent',
          declared: declaredBytes,
        },
      ),
    );
  const data = {
    declared: declaredBytes,
    accepted: largestAccepted,
    refused: smallestRefused,
    response: describeSizeResponse(refusals[0] ?? firstRefusal),
  };
  const description = `a request of ${smallestRefused} bytes gets ${data.response}, while one of ${largestAccepted} bytes is accepted; ${declaredBytes} bytes are declared`;
  return { data, description, evidence };
}
