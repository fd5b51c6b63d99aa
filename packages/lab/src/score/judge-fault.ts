import type { Document } from 'aisbf-check';
import type { Expected } from '../lab.js';
import type { FaultOutcome } from './case.js';

type Judged = Pick<FaultOutcome, 'detected' | 'culprit' | 'layer' | 'fix' | 'symptom' | 'exitCode' | 'falseBlame' | 'found'>;

const suspectsKey = (suspects: Expected['culprits']): string =>
  suspects
    .map(({ factor, level }) => `${factor} ${level}`)
    .sort()
    .join(', ');

/** Compares a diagnosis with the finding that an injected fault should cause. */
export function judgeFault({ findings, exitCode }: Pick<Document, 'findings' | 'exitCode'>, expected: Expected): Judged {
  const expectedKey = suspectsKey(expected.culprits);
  const withExpectedSuspects = findings.filter(({ culprits }) => suspectsKey(culprits) === expectedKey);
  const correct =
    withExpectedSuspects.find(({ layer, fix }) => layer === expected.layer && fix === expected.fix) ?? withExpectedSuspects[0];
  const compared = correct ?? findings[0];
  return {
    detected: findings.length > 0,
    culprit: correct !== undefined,
    layer: compared?.layer === expected.layer,
    fix: compared?.fix === expected.fix,
    symptom: compared !== undefined && compared.symptom === expected.symptom,
    exitCode: exitCode === expected.exitCode,
    falseBlame: findings.length - (correct === undefined ? 0 : 1),
    found: findings.map(({ title }) => title),
  };
}
