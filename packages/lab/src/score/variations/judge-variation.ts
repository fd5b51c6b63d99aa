import type { Document, Finding } from 'aisbf-check';
import type { Expected } from '../../lab.js';
import type { Variation } from '../../variations/variation.js';
import { judgeFault } from '../judge-fault.js';

/**
 * The possible results of a case. `accused` means a finding that neither the variation nor the fault explains. `missed` means that the
 * fault or a required warning was not reported correctly. `not-run` means that the lab failed, which never counts as a pass.
 */
export const RESULTS = ['right', 'accused', 'inconclusive', 'missed', 'not-run'] as const;
export type VariationResult = (typeof RESULTS)[number];

/**
 * Scores the diagnosis of a variation (a healthy cluster of an unusual form), alone or with a fault.
 * The variation's `says` is the id of a warning that must be reported, and `maySay` of one that is allowed.
 */
export function judgeVariation(
  { findings, exitCode }: Pick<Document, 'findings' | 'exitCode'>,
  { says, maySay }: Pick<Variation, 'says' | 'maySay'>,
  fault?: Expected,
): VariationResult {
  const isExpectedWarning = ({ id, severity }: Finding): boolean =>
    id === (says ?? maySay) && severity !== 'error' && severity !== 'critical';
  const warning = findings.find(isExpectedWarning);
  const others = findings.filter((finding) => finding !== warning);
  if (fault === undefined) {
    if (others.length > 0 || exitCode === 1) return 'accused';
    if (exitCode === 2) return 'inconclusive';
    return says !== undefined && warning === undefined ? 'missed' : 'right';
  }
  const judged = judgeFault({ findings: others, exitCode }, fault);
  if (judged.falseBlame > 0) return 'accused';
  if (exitCode === 2) return 'inconclusive';
  // The symptom is not compared, because what clients notice of a fault depends on the balancer.
  return judged.culprit && judged.layer && judged.fix && judged.exitCode ? 'right' : 'missed';
}
