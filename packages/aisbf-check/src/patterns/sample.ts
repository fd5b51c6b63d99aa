import type { Exchange } from '../contracts/exchange.js';
import { pathRoot } from '../model/path-root.js';
import type { PatternName } from '../model/pattern-name.js';
import type { HttpRequest } from '../model/probe-request.js';
import { shortened } from '../model/shortened.js';
import type { Span } from './moments.js';

/** An exchange with any component, as patterns see it. */
export interface Sample extends Span {
  /** Of its probe. */
  readonly key: string;
  readonly failed: boolean;
  /** Each as the subject of a sentence: `POST requests`, `writes`. */
  readonly kinds: readonly string[];
  /** Status and words of a failure. */
  readonly said?: string;
  /** Of the request. */
  readonly bytes?: number;
  readonly isNewConnection?: boolean;
  /** The node to which a balancer sent it. */
  readonly upstream?: string | undefined;
  readonly exchange?: Exchange;
}

/** A pattern that exchanges show. */
export interface Shown {
  readonly pattern: PatternName;
  /** Continues "9 of 80 requests failed: ". */
  readonly detail: string;
  /** Where failures begin: bytes, requests at once, or milliseconds of idling. */
  readonly limit?: number;
}

export interface Fit extends Shown {
  /** The logarithm of how likely as many failures would fit so well if they fell at random. */
  readonly logChance: number;
}

/** Looks at exchanges in the order in which they were sent, of which some failed and some did not. Undefined: they do not fit. */
export type FailurePattern = (own: readonly Sample[]) => Fit | undefined;

export const failuresIn = (own: readonly Sample[]): readonly Sample[] => own.filter(({ failed }) => failed);

const MAX_QUOTATION = 120;

const kindsOf = ({ method, path }: HttpRequest): readonly string[] => [
  method === 'POST' ? 'POST requests' : 'requests without a body',
  `requests below ${pathRoot(path)}`,
];

const saidIn = ({ lost, reading }: Exchange): string =>
  lost === undefined ? `HTTP ${reading.status} "${shortened(reading.words, MAX_QUOTATION)}"` : `no response (${lost})`;

export function sampleOf(exchange: Exchange, failed: boolean): Sample {
  const { request, http, fromMs, toMs } = exchange;
  return {
    key: request.key,
    fromMs,
    toMs,
    failed,
    kinds: kindsOf(request),
    ...(failed ? { said: saidIn(exchange) } : {}),
    bytes: request.bodyBytes ?? JSON.stringify(request.body ?? '').length,
    isNewConnection: request.fresh === true,
    upstream: http?.servedBy?.raw,
    exchange,
  };
}
