import type { Document, Finding } from 'aisbf-check/runs';
import type { Expected } from '../../../packages/lab/src/model/lab.js';
import type { Variation } from '../../../packages/lab/src/variations/variation.js';
import { judgeFault } from '../judge-fault.js';

const EXIT_PROBLEM_FOUND = 1;
const EXIT_INCONCLUSIVE = 2;

/**
 * `accused`: neither the variation nor the fault explains a finding. `missed`: the fault or a required warning was not reported correctly.
 * `not-run`: the lab failed, which never counts as a pass. `harmed`: a route no longer reaches the provider that it did before the run.
 */
export const VARIATION_RESULTS = ['right', 'accused', 'inconclusive', 'missed', 'not-run', 'harmed'] as const;
export type VariationResult = (typeof VARIATION_RESULTS)[number];

/**
 * A variation may declare a warning that the diagnosis must report, or is allowed to report.
 * @param fault the finding that the injected fault should cause, if there is a fault
 */
export function judgeVariation(
  { findings, exitCode }: Pick<Document, 'findings' | 'exitCode'>,
  { requiredWarning, allowedWarning }: Pick<Variation, 'requiredWarning' | 'allowedWarning'>,
  fault?: Expected,
): VariationResult {
  const warningId = requiredWarning ?? allowedWarning;
  const isExpectedWarning = ({ id, severity }: Finding): boolean => id === warningId && severity !== 'error' && severity !== 'critical';
  const warning = findings.find(isExpectedWarning);
  const otherFindings = findings.filter((finding) => finding !== warning);
  if (fault === undefined) {
    if (otherFindings.length > 0 || exitCode === EXIT_PROBLEM_FOUND) return 'accused';
    if (exitCode === EXIT_INCONCLUSIVE) return 'inconclusive';
    return requiredWarning !== undefined && warning === undefined ? 'missed' : 'right';
  }
  const judgement = judgeFault({ findings: otherFindings, exitCode }, fault);
  if (judgement.falseBlame > 0) return 'accused';
  if (exitCode === EXIT_INCONCLUSIVE) return 'inconclusive';
  // The symptom is not compared, because the symptom that clients see depends on the balancer.
  return judgement.culprit && judgement.layer && judgement.fix && judgement.exitCode ? 'right' : 'missed';
}
