import type { Cluster } from '../../cluster-file/cluster.js';
import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { needsLookUp } from '../../patterns/series.js';
import { placesOf } from '../scheduler/required-locks.js';
import type { ReachLedger } from './reach.js';

const lookUpsOf = (place: string): string => `${place}, look-ups`;

/**
 * What must respond for this request, as the names that silence is counted by: the place, and its look-ups. A node whose database keeps it
 * waiting answers everything else, so its look-ups are given up by themselves.
 */
export function reachedBy(request: HttpRequest, cluster: Cluster): readonly string[] {
  const place = destinationName(request.to);
  return needsLookUp(request, cluster) ? [place, lookUpsOf(place)] : [place];
}

/** A small request for which a node needs no store and no provider. */
export const needsOnlyNode = (request: HttpRequest, cluster: Cluster): boolean =>
  request.method === 'GET' &&
  request.step === undefined &&
  request.jar === undefined &&
  request.needsCache !== true &&
  !needsLookUp(request, cluster);

/** An error after so long is no response of a node: it gave up waiting for its database. */
const GAVE_UP_MS = 2_000;

/** What a response says of a node's look-ups: a server error that took long is as good as none. */
export function lookUpOutcome(outcome: Outcome): Outcome {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return outcome;
  const { status, headersMs } = outcome.answer;
  if (status < 500 || headersMs < GAVE_UP_MS) return outcome;
  const message = `requests that need the database get HTTP ${status} after ${(headersMs / 1000).toFixed(0)} s`;
  return { kind: 'unanswered', class: 'headers-timeout', message };
}

/** The outcome to give instead of sending what would be waited for in vain: also through the balancer, where no node looks anything up any more. */
export function knownSilence(reach: ReachLedger, request: HttpRequest, cluster: Cluster): Outcome | undefined {
  const own = reachedBy(request, cluster).flatMap((name) => reach.knownOutcome(name) ?? []);
  if (own.length > 0 || request.to.kind !== 'balancer' || !needsLookUp(request, cluster)) return own[0];
  const behind = placesOf(request, cluster).map((node) => reach.knownOutcome(lookUpsOf(node)));
  return behind.every((outcome) => outcome !== undefined) ? behind[0] : undefined;
}
