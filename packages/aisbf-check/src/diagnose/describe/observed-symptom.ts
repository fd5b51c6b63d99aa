import { httpExchanges } from '../../contracts/exchange.js';
import { cameLate, observationsOf } from '../../judge/observer/timing-failures.js';
import { casesNamed, casesOf, failed, nodesOf, passed, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect, Symptom } from '../../model/finding.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';

/** True if every request of a client goes through a suspect: the balancer alone, or all nodes together. */
function standsInEveryPath(view: RunView, suspects: readonly Suspect[]): boolean {
  const nodes = suspects.flatMap(({ factor, level }) => (factor === 'node' ? level : []));
  if (nodes.length === 0) return suspects.some(({ factor }) => factor === 'entry');
  return suspects.length === nodes.length && nodesOf(view).every((node) => nodes.includes(node));
}

/** Whether a test sent several requests to its address, of which some succeeded and some did not. */
function failedInPart(view: RunView, testCase: JudgedCase): boolean {
  const goesThroughBalancer = testCase.cell.entry === 'balancer';
  const successes = httpExchanges(observationsOf(testCase, view.seen))
    .filter(({ request }) => (request.to.kind === 'balancer') === goesThroughBalancer)
    .map(({ http }) => http !== undefined && http.status < 300);
  return successes.includes(true) && successes.includes(false);
}

function someSucceed(view: RunView, failures: readonly JudgedCase[], suspects: readonly Suspect[]): boolean {
  const tests = unique(failures.map(({ cell }) => cell.check)).flatMap((check) => casesOf(view, check));
  return tests.some((testCase) => involvesSuspects(testCase, suspects) && (passed(testCase) || failedInPart(view, testCase)));
}

/** Returns the symptom of a finding, or null if the run contradicts it. "Every other request fails" needs both failures and successes. */
export function observedSymptom(view: RunView, { finding: { symptom, culprits }, explains }: Claim): Symptom | null {
  const failures = casesNamed(view, explains).filter(failed);
  if (symptom !== 'every-other-request-fails' || failures.length === 0) return symptom;
  const noneFails = failures.every(cameLate);
  const allFail = standsInEveryPath(view, culprits) && !someSucceed(view, failures, culprits);
  return noneFails || allFail ? null : symptom;
}
