import type { Responses } from '../engine/judging.js';
import { notEvaluated } from '../engine/results.js';
import type { Observation } from '../model/observation.js';
import type { RunRecord } from '../record/events.js';
import { observationsOf } from './observer/timing-failures.js';
import { hasCode, isConclusive } from './result-queries.js';
import type { JudgedCase } from './run-view.js';

/** The record of a run that a signal ended holds the name of that signal. */
const SIGNAL_NAME = /^SIG[A-Z]+$/;

const wasCutOff = ({ outcome }: Observation): boolean =>
  outcome.kind === 'withheld' ? outcome.because === 'interrupted' : outcome.kind === 'unanswered' && outcome.class === 'observer';

/** A check that lacks a response may take that for a trait of the cluster, such as a dashboard that is not served. After Ctrl-C it is none. */
export function withoutCancelled(cases: readonly JudgedCase[], { ended }: RunRecord, responses: Responses): readonly JudgedCase[] {
  const signal = ended?.interrupted ?? '';
  if (!SIGNAL_NAME.test(signal)) return cases;
  const hasCutOffRequest = (judged: JudgedCase): boolean => observationsOf(judged, responses).some(wasCutOff);
  const cutOffChecks = new Set(cases.filter(hasCutOffRequest).map(({ test }) => test.check));
  // A test that compares nodes needs the responses of its check's other tests too.
  const lacksResponses = (judged: JudgedCase): boolean =>
    !isConclusive(judged) && (hasCode(judged, 'inconclusive') ? cutOffChecks.has(judged.test.check) : hasCutOffRequest(judged));
  return cases.map((judged) => {
    if (!lacksResponses(judged)) return judged;
    const result = notEvaluated('withheld', `the run was interrupted: ${signal}`, judged.result.evidence, { because: 'interrupted' });
    return { ...judged, result };
  });
}
