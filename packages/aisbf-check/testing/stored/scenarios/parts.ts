import { isEqual } from 'es-toolkit';
import type { ErrorClass, Observation, Outcome, Response } from '../../../src/model/observation.js';
import { answered } from '../../checks/outcomes.js';
import { type Edit, http, type Where } from '../edits.js';
import { healthy, stored as storedRecord } from '../records.js';
import { rewritten } from '../store-responses.js';

export const both =
  (...all: readonly Where[]): Where =>
  (request, stored) =>
    all.every((where) => where(request, stored));

export const toNodes: Where = (request) => request.kind === 'http' && request.to.kind === 'node';

/** Sent to a node or to the balancer, not to a neighbour. */
export const toCluster: Where = (request) => request.kind === 'http' && request.to.kind !== 'neighbour';

export const withModel = (model: RegExp): Where =>
  both(toCluster, http({ chat: true }), (request) => request.kind === 'http' && model.test(JSON.stringify(request.body)));

export const lost = (errorClass: ErrorClass, more: Partial<Extract<Outcome, { kind: 'unanswered' }>> = {}): Outcome => ({
  kind: 'unanswered',
  class: errorClass,
  message: errorClass,
  ...more,
});

export const serverError = answered(500, 'Internal Server Error', { headers: { 'content-type': 'text/plain; charset=utf-8' } });

export const unknownToken = answered(403, { error: 'Invalid authentication token' });

/** Of these probes, those whose number `isHit` picks, counted from 0. It counts, so each edit takes its own. */
export function counted(where: Where, isHit: (nth: number) => boolean): Where {
  let nth = 0;
  return (request, stored) => where(request, stored) && isHit(nth++);
}

/** Changes responses of any kind; undefined: that one stays. */
export const responding = (change: (response: Response, stored: Observation) => Response | undefined): Edit =>
  rewritten(() => true, change);

/** Where a writer drops out, its reader repeats the chat of another one, which the record (default: the healthy lab) lacks: it gets that completion. */
export const servedFromCache =
  (name?: string): Edit =>
  ({ question }) => {
    if (question.kind !== 'http' || question.chat === undefined) return undefined;
    const { observations } = name === undefined ? healthy() : storedRecord(name);
    if (observations.some((one) => one.question.key === question.key)) return undefined;
    const first = observations.find((one) => one.question.kind === 'http' && isEqual(one.question.body, question.body));
    return first && { outcome: first.outcome };
  };
