import type { Exchange } from '../contracts/exchange.js';
import { failureText } from '../model/failure-text.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { pathRoot } from '../model/path-root.js';
import type { PatternName } from '../model/pattern-name.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { TimeSpan } from './time-spans.js';

/** One request to a component, reduced to what the detectors of failure patterns need. */
export interface Sample extends TimeSpan {
  /** The key under which the run record stores the request. */
  readonly key: string;
  readonly failed: boolean;
  /** The groups that the request belongs to, as plural nouns such as `POST requests` or `writes`. */
  readonly kinds: readonly string[];
  /** The status and error text, if the request failed. */
  readonly errorText?: string;
  /** The size of the request body. */
  readonly bytes?: number;
  readonly isNewConnection?: boolean;
  /** The node to which the balancer sent the request, as a header of the response names it. */
  readonly upstream?: string | undefined;
  /** The HTTP request with its response. It is absent for commands to MySQL and Redis. */
  readonly exchange?: Exchange;
}

/** Says which requests to a component fail or are late, such as every third one, or those above some size. */
export interface DetectedPattern {
  readonly pattern: PatternName;
  /** Describes the pattern. For failures, it continues the sentence "some requests to aisbf-2 failed, ". */
  readonly detail: string;
  /** The threshold at which requests fail: a size in bytes, a concurrency, or an idle time in milliseconds. */
  readonly limit?: number;
}

/** A detected pattern, with a measure of how well the failures fit it. */
export interface Fit extends DetectedPattern {
  /** The logarithm of the p-value: the probability that random failures would fit the pattern equally well. Lower is more convincing. */
  readonly logPValue: number;
}

/** A detector of one pattern. It gets the requests in the order of sending, and returns undefined if their failures do not fit. */
export type PatternDetector = (samples: readonly Sample[]) => Fit | undefined;

export const failuresIn = (samples: readonly Sample[]): readonly Sample[] => samples.filter(({ failed }) => failed);

/** For `POST /api/v1/chat/completions`, the kinds are "POST requests" and "requests under /api/v1". */
const kindsOf = ({ method, path }: HttpRequest): readonly string[] => [
  method === 'POST' ? 'POST requests' : 'requests without a body',
  `requests under ${pathRoot(path)}`,
];

/** `lost` is the reason why a request got no response, and `reading.words` is the error message of a response. */
function describeFailure({ lost, reading }: Exchange): string {
  if (lost !== undefined) return `no response (${failureText(lost)})`;
  return `HTTP ${reading.status} "${reading.words}"`;
}

/**
 * Makes a sample of an HTTP request and its response. The caller decides whether it `failed`, because that depends on the component in
 * question.
 */
export function sampleOf(exchange: Exchange, failed: boolean): Sample {
  const { request, http, fromMs, toMs, distanceMs } = exchange;
  return {
    key: request.key,
    fromMs,
    toMs,
    ...omitUndefined({ distanceMs }),
    failed,
    kinds: kindsOf(request),
    ...(failed ? { errorText: describeFailure(exchange) } : {}),
    // `bodyBytes` is set if the body is padded to that size.
    bytes: request.bodyBytes ?? JSON.stringify(request.body ?? '').length,
    isNewConnection: request.fresh === true,
    upstream: http?.servedBy?.raw,
    exchange,
  };
}
