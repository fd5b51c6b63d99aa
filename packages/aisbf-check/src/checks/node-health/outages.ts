import type { Exchange } from '../../contracts/exchange.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { countFailureStreaks, countOutages } from '../../patterns/outages.js';
import { sampleOf } from '../../patterns/sample.js';
import { isDecidedByKind } from './traffic.js';

/** These errors mean that no process accepted the connection, or that the process died while it was open. */
const CONNECTION_FAILURES: readonly (string | undefined)[] = ['refused', 'reset', 'closed', 'connect-timeout', 'unreachable'];

/** Failures that are scattered over this many separate runs of requests are not outages. */
const MIN_SCATTERED_RUNS = 4;

export interface Outages {
  readonly lost: readonly Exchange[];
  /** The total number of requests. `lost` holds those that failed. */
  readonly of: number;
  readonly outages: number;
  readonly isBack: boolean;
}

/** True for the error page of a proxy that could not connect to the node either. */
const isGatewayPage = ({ reading }: Exchange): boolean => [502, 503, 504].includes(reading.status ?? 0) && reading.isFromGateway;

const isDown = (sent: Exchange): boolean => CONNECTION_FAILURES.includes(sent.lost) || isGatewayPage(sent);

const isServed = (sent: Exchange): boolean => sent.http !== undefined && !isDown(sent);

const samplesOf = (exchanges: readonly Exchange[]) =>
  exchanges.flatMap((sent) => (isDown(sent) || isServed(sent) ? sampleOf(sent, isDown(sent)) : []));

/**
 * True if more requests could clarify the node's behaviour: it was down, and outages are neither proven nor ruled out, or it has not come
 * back yet. A single reset connection is not enough.
 */
export function isUnsettled(exchanges: readonly Exchange[]): boolean {
  const lost = exchanges.filter(isDown);
  if (lost.length === 0 || !exchanges.some(isServed) || isDecidedByKind(exchanges, isDown)) return false;
  if (lost.length === 1 && lost[0]?.lost !== 'refused') return false;
  const known = outagesOf(exchanges);
  return known === undefined ? countFailureStreaks(samplesOf(exchanges)) < MIN_SCATTERED_RUNS : !known.isBack;
}

/**
 * Finds the periods in which a node was down. Returns undefined if there are none or if the failures look random: a flaky node loses some
 * connections among others that it serves, whereas a restarting node loses all of them for a while.
 */
export function outagesOf(exchanges: readonly Exchange[]): Outages | undefined {
  const lost = exchanges.filter(isDown);
  const successes = exchanges.filter(isServed);
  if (lost.length === 0 || successes.length === 0 || isDecidedByKind(exchanges, isDown)) return undefined;
  const samples = samplesOf(exchanges);
  if (!['outages', 'stopped'].includes(failurePatternOf(samples)?.pattern ?? '')) return undefined;
  return { lost, of: exchanges.length, outages: countOutages(samples), isBack: samples.at(-1)?.failed === false };
}
