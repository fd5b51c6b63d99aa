import type { Document } from 'aisbf-check/runs';
import type { Expected } from '../../packages/lab/src/model/lab.js';
import type { FaultOutcome } from './case.js';

type Judged = Pick<FaultOutcome, 'detected' | 'culprit' | 'layer' | 'fix' | 'symptom' | 'exitCode' | 'falseBlame' | 'found'>;

/** Returns a text such as `node aisbf-2, route chat`, which is equal for the same suspects in any order. */
const suspectsKey = (suspects: Expected['culprits']): string =>
  suspects
    .map(({ factor, level }) => `${factor} ${level}`)
    .sort()
    .join(', ');

export function judgeFault({ findings, exitCode }: Pick<Document, 'findings' | 'exitCode'>, expected: Expected): Judged {
  const expectedKey = suspectsKey(expected.culprits);
  const withExpectedSuspects = findings.filter(({ culprits }) => suspectsKey(culprits) === expectedKey);
  const hasExpectedLayerAndFix = ({ layer, fix }: (typeof findings)[number]): boolean => layer === expected.layer && fix === expected.fix;
  const correct = withExpectedSuspects.find(hasExpectedLayerAndFix) ?? withExpectedSuspects[0];
  // If no finding has the expected suspects, the first finding can still have the right layer, fix or symptom.
  const compared = correct ?? findings[0];
  const hasRightSuspects = correct !== undefined;
  const falsePositiveCount = findings.length - (hasRightSuspects ? 1 : 0);
  return {
    detected: findings.length > 0,
    culprit: hasRightSuspects,
    layer: compared?.layer === expected.layer,
    fix: compared?.fix === expected.fix,
    symptom: compared !== undefined && compared.symptom === expected.symptom,
    exitCode: exitCode === expected.exitCode,
    falseBlame: falsePositiveCount,
    found: findings.map(({ title }) => title),
  };
}
