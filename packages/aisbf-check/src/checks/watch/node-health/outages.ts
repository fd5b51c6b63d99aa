import type { Exchange } from '../../../contracts/exchange.js';
import { failurePatternOf } from '../../../patterns/failure-pattern.js';
import { countFailureStreaks, countOutages } from '../../../patterns/outages.js';
import { type Sample, sampleOf } from '../../../patterns/sample.js';
import { failsByRequestKind } from './traffic.js';

/** These errors mean that no process accepted the connection, or that the process died while it was open. */
const CONNECTION_FAILURES: readonly (string | undefined)[] = ['refused', 'reset', 'closed', 'connect-timeout', 'unreachable'];

/** Failures that are scattered over this many separate streaks are not outages. */
const MIN_SCATTERED_STREAKS = 4;

export interface Outages {
  /** The requests that failed while the node was down. */
  readonly lost: readonly Exchange[];
  /** The total number of requests. */
  readonly of: number;
  readonly outages: number;
  /** True if the node served the last request. */
  readonly isBack: boolean;
}

/** True for the error page of a proxy that could not connect to the node either. After a 504 the node may only be slow. */
const isGatewayPage = ({ reading }: Exchange): boolean => [502, 503].includes(reading.status ?? 0) && reading.isFromGateway;

const isDown = (exchange: Exchange): boolean => CONNECTION_FAILURES.includes(exchange.lost) || isGatewayPage(exchange);

const isServed = (exchange: Exchange): boolean => exchange.http !== undefined && !isDown(exchange) && exchange.http.status !== 504;

const samplesOf = (exchanges: readonly Exchange[]) =>
  exchanges.filter((exchange) => isDown(exchange) || isServed(exchange)).map((exchange) => sampleOf(exchange, isDown(exchange)));

const showOutages = (samples: readonly Sample[]): boolean => ['outages', 'stopped'].includes(failurePatternOf(samples)?.pattern ?? '');

/** True if the node both served requests and seemed down, and the failures are not limited to certain kinds of request. */
const mayHaveOutages = (exchanges: readonly Exchange[]): boolean =>
  exchanges.some(isDown) && exchanges.some(isServed) && !failsByRequestKind(exchanges, isDown);

/**
 * True if a node seemed down and more polls could add information. Either the outage is not yet proven or ruled out, or the node has not
 * come back yet. A single failed connection needs no polls, unless it was refused.
 */
export function needsMoreOutagePolls(exchanges: readonly Exchange[]): boolean {
  if (!mayHaveOutages(exchanges)) return false;
  const failures = exchanges.filter(isDown);
  const isSingleGlitch = failures.length === 1 && failures[0]?.lost !== 'refused';
  if (isSingleGlitch) return false;
  const samples = samplesOf(exchanges);
  return showOutages(samples) ? samples.at(-1)?.failed === true : countFailureStreaks(samples) < MIN_SCATTERED_STREAKS;
}

/**
 * Finds the periods in which a node was down. Returns undefined if there are none or if the failures look random.
 * A restarting node loses all connections for a while. A flaky node loses single connections and keeps serving others.
 */
export function outagesOf(exchanges: readonly Exchange[]): Outages | undefined {
  if (!mayHaveOutages(exchanges)) return undefined;
  const samples = samplesOf(exchanges);
  const lost = exchanges.filter(isDown);
  // A node that listens refuses no connection, so refusals in a row need no statistics.
  const wasRefusedInRow = countFailureStreaks(samples) === 1 && lost.every((exchange) => exchange.lost === 'refused');
  if (!wasRefusedInRow && !showOutages(samples)) return undefined;
  return { lost, of: exchanges.length, outages: countOutages(samples), isBack: samples.at(-1)?.failed === false };
}
