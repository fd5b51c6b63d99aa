import type { Document } from 'aisbf-check/runs';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { suspect } from '../../packages/lab/src/faults/expect.js';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';
import type { HealthyCase, HealthyOutcome } from './case.js';
import { type DiagnoseOptions, diagnoseLab } from './diagnose-lab.js';

const MISSING_USER_SUSPECT = suspect.setting('identities');

/**
 * Lists the false positives of a healthy lab. Normally every finding is one. A lab without a user is the exception: its database cannot
 * be tested, so its run must report that no user is declared.
 *
 * @returns the titles of the false positives, plus a note if a lab without a user lacks that report
 */
export function falseAlarmsIn(findings: Document['findings'], hasUser: boolean): readonly string[] {
  const reportsMissingUser = ({ culprits }: Document['findings'][number]): boolean =>
    culprits.length === 1 &&
    culprits.every(({ factor, level }) => factor === MISSING_USER_SUSPECT.factor && level === MISSING_USER_SUSPECT.level);
  if (hasUser) return findings.map(({ title }) => title);
  const titles = findings.filter((finding) => !reportsMissingUser(finding)).map(({ title }) => title);
  return findings.some(reportsMissingUser) ? titles : [...titles, 'nothing says that no user is declared'];
}

/** Never rejects. */
export async function scoreHealthy(healthy: HealthyCase, options: LabOptions, diagnoseOptions: DiagnoseOptions): Promise<HealthyOutcome> {
  const startedAt = performance.now();
  const seconds = (): number => Math.round((performance.now() - startedAt) / 100) / 10;
  try {
    await using lab = await startLab({ ...options, ...healthy.options });
    const { findings, exitCode } = await diagnoseLab(lab, diagnoseOptions);
    const hasUser = lab.spec.identities.some(({ kind }) => kind === 'user');
    return { ...healthy, falseAlarms: falseAlarmsIn(findings, hasUser), exitCode, failed: null, seconds: seconds() };
  } catch (error) {
    const failed = error instanceof Error ? error.message : String(error);
    return { ...healthy, falseAlarms: [], exitCode: null, failed, seconds: seconds() };
  }
}
