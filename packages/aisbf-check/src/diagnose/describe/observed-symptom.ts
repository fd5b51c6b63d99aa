import { uniq } from 'es-toolkit';
import { httpExchanges } from '../../contracts/exchange.js';
import { failedOnlyByTiming, observationsOf } from '../../judge/observer/timing-failures.js';
import { casesOfCheck, casesWithIds, isFailedCase, isPassedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect, Symptom } from '../../model/finding.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';

/** True if every request of a client goes through a suspect: the balancer alone, or all nodes together. */
function standsInEveryPath(view: RunView, suspects: readonly Suspect[]): boolean {
  const suspectedNodes = suspects.filter(({ factor }) => factor === 'node').map(({ level }) => level);
  if (suspectedNodes.length === 0) return suspects.some(({ factor }) => factor === 'entry');
  return suspects.length === suspectedNodes.length && probedNodesOf(view).every((node) => suspectedNodes.includes(node));
}

function failedInPart(view: RunView, judged: JudgedCase): boolean {
  const goesThroughBalancer = judged.test.entry === 'balancer';
  const successes = httpExchanges(observationsOf(judged, view.responses))
    .filter(({ request }) => (request.to.kind === 'balancer') === goesThroughBalancer)
    .map(({ http }) => http !== undefined && http.status < 300);
  return successes.includes(true) && successes.includes(false);
}

function someSucceed(view: RunView, failures: readonly JudgedCase[], suspects: readonly Suspect[]): boolean {
  const tests = uniq(failures.map(({ test }) => test.check)).flatMap((check) => casesOfCheck(view, check));
  return tests.some((judged) => involvesSuspects(judged, suspects) && (isPassedCase(judged) || failedInPart(view, judged)));
}

/** Only "every other request fails" is verified. The run contradicts it if all requests failed, or if the responses were only slow. */
export function observedSymptom(view: RunView, { finding: { symptom, culprits }, explains }: Claim): Symptom | null {
  const failures = casesWithIds(view, explains).filter(isFailedCase);
  if (symptom !== 'every-other-request-fails' || failures.length === 0) return symptom;
  const areOnlyLate = failures.every(failedOnlyByTiming);
  const allFail = standsInEveryPath(view, culprits) && !someSucceed(view, failures, culprits);
  return areOnlyLate || allFail ? null : symptom;
}
