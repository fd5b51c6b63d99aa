import type { Identity } from '../../cluster-file/cluster.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import type { Observation } from '../../model/observation.js';
import type { Destination } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { end, type Judging, observeAll } from '../core/judging.js';
import { unknown } from '../core/results.js';
import type { RequestSizeKind } from './kind.js';
import { describeSizeResponse, inconclusiveSizeResult, TOO_LARGE, unrelatedFailureOf, wasBodyRead } from './responses.js';
import { SMALL_BODY_BYTES, sizedChat } from './sized-chat.js';

/** The declared size is divided by these numbers to narrow down the real limit. */
const DIVISORS = [2, 4, 16, 64, 256] as const;
/** The refused size is repeated, because a broken connection or a node that is down also makes a request fail. */
const REPETITIONS = 3;

/** The maximum number of requests that the search for a limit sends. */
export const SEARCH_REQUESTS = REPETITIONS + DIVISORS.length;

/** Returns the body sizes of these requests. */
const bytesOf = (observations: readonly Observation[]): readonly number[] =>
  observations.flatMap(({ question: request }) => (request.kind === 'http' ? (request.bodyBytes ?? []) : []));

/** A size limit that was found. */
export interface SizeLimit {
  readonly data: RequestSizeKind['data'];
  /** A description of the limit, with the sizes. */
  readonly what: string;
  readonly evidence: readonly string[];
}

/** After the declared size was refused once, confirms that and narrows down the limit. Ends the test case if no limit can be proven. */
export function* findSizeLimit(
  ctx: CheckContext,
  to: Destination,
  identity: Identity,
  declared: number,
  first: Observation,
): Judging<SizeLimit> {
  const repetitions = Array.from({ length: REPETITIONS }, (_, nth) => sizedChat(ctx, to, identity, declared, nth + 1));
  const smaller = DIVISORS.map((divisor) => Math.max(SMALL_BODY_BYTES, Math.floor(declared / divisor)));
  const observations = [
    first,
    ...(yield* observeAll(repetitions)),
    ...(yield* observeAll([...new Set(smaller)].map((bytes) => sizedChat(ctx, to, identity, bytes, 1)))),
  ];
  const evidence = observations.map(({ question: request }) => request.key);
  const refusals = observations.filter((one) => !wasBodyRead(one) && unrelatedFailureOf(one) === undefined);
  const [unrelated] = observations.flatMap((one) => unrelatedFailureOf(one) ?? []);
  // A node that refuses a large request closes the connection before it has read it, and the balancer reports only that.
  const isExplicit = refusals.some((one) => httpResponseOf(one)?.status === TOO_LARGE);
  if (unrelated !== undefined && !isExplicit) end(inconclusiveSizeResult(unrelated, declared, evidence));
  const accepted = Math.max(0, ...bytesOf(observations.filter(wasBodyRead)));
  const refused = Math.min(...bytesOf(refusals));
  // With a limit, every accepted size is below every refused one. With an intermittent failure it is not.
  if (accepted === 0 || accepted >= refused)
    end(
      unknown('inconclusive', `requests of up to ${declared} bytes fail, but not from a certain size on, so no limit is proven`, evidence, {
        because: 'intermittent',
        declared,
      }),
    );
  const data = { declared, accepted, refused, response: describeSizeResponse(refusals[0] ?? first) };
  const what = `a request of ${refused} bytes gets ${data.response}, while one of ${accepted} bytes is accepted; ${declared} bytes are declared`;
  return { data, what, evidence };
}
