import { VERSION_ON_LOGIN_PAGE } from '../../../contracts/dashboard.js';
import { loginPageRequest } from '../../../engine/node-release.js';
import type { Outcome } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';

/** A login page has 69 kB, and the run reads it only for the version in its heading. */
export function withOnlyVersion(request: ProbeRequest, outcome: Outcome): Outcome {
  if (request.kind !== 'http' || request.isOptional !== true || request.key !== loginPageRequest(request.factors.node ?? '').key)
    return outcome;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 200) return outcome;
  return { ...outcome, answer: { ...outcome.answer, body: VERSION_ON_LOGIN_PAGE.exec(outcome.answer.body)?.[0] ?? '' } };
}
