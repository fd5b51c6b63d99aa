import { isEqual } from 'es-toolkit';
import type { ErrorClass, Observation, Outcome, Response } from '../../../src/model/observation.js';
import { answered } from '../../checks/outcomes.js';
import { type Edit, http, type Where } from '../edits.js';
import { healthy, stored as storedRecord } from '../records.js';
import { rewritten } from '../store-responses.js';

/* Building blocks for diagnosis tests, which simulate a fault in a stored run. A `Where` selects probes, and an `Edit` changes their responses. */

export const both =
  (...all: readonly Where[]): Where =>
  (request, stored) =>
    all.every((where) => where(request, stored));

export const toNodes: Where = (request) => request.kind === 'http' && request.to.kind === 'node';

/** Selects requests to a node or the balancer, but not to a neighbouring environment. */
export const toCluster: Where = (request) => request.kind === 'http' && request.to.kind !== 'neighbour';

export const withModel = (model: RegExp): Where =>
  both(toCluster, http({ chat: true }), (request) => request.kind === 'http' && model.test(JSON.stringify(request.body)));

/** Builds the outcome of a probe that got no response. */
export const lost = (errorClass: ErrorClass, more: Partial<Extract<Outcome, { kind: 'unanswered' }>> = {}): Outcome => ({
  kind: 'unanswered',
  class: errorClass,
  message: errorClass,
  ...more,
});

export const serverError = answered(500, 'Internal Server Error', { headers: { 'content-type': 'text/plain; charset=utf-8' } });

export const unknownToken = answered(403, { error: 'Invalid authentication token' });

/** Numbers the selected probes from 0, and keeps those that `isHit` accepts. The counter has state, so each edit needs a new call. */
export function counted(where: Where, isHit: (nth: number) => boolean): Where {
  let nth = 0;
  return (request, stored) => where(request, stored) && isHit(nth++);
}

/** Rewrites responses of any kind. A response stays unchanged if `change` returns undefined. */
export const responding = (change: (response: Response, stored: Observation) => Response | undefined): Edit =>
  rewritten(() => true, change);

/**
 * Simulates a cache hit for a chat that the record lacks, by returning the stored completion for the same body.
 * The cache check sends such a chat when the node that should have written the entry fails. The default record is the healthy lab.
 */
export const servedFromCache =
  (name?: string): Edit =>
  ({ question }) => {
    if (question.kind !== 'http' || question.chat === undefined) return undefined;
    const { observations } = name === undefined ? healthy() : storedRecord(name);
    if (observations.some((one) => one.question.key === question.key)) return undefined;
    const first = observations.find((one) => one.question.kind === 'http' && isEqual(one.question.body, question.body));
    return first && { outcome: first.outcome };
  };
