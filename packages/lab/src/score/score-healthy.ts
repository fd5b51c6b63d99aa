import type { Document } from 'aisbf-check';
import { suspect } from '../faults/expect.js';
import type { LabOptions } from '../lab-options.js';
import { startLab } from '../start-lab.js';
import type { HealthyCase, HealthyOutcome } from './case.js';
import { type DiagnoseOptions, diagnoseLab } from './diagnose-lab.js';

const { factor, level } = suspect.setting('identities');

/**
 * What was found in a lab in which nothing is wrong. Without a user nothing needs the database: a run has to say that the cluster file lacks one,
 * and to name nothing else.
 *
 * @returns titles of what is false, and what should have been said
 */
export function falseAlarmsIn(findings: Document['findings'], hasUser: boolean): readonly string[] {
  const asksForUser = ({ culprits }: Document['findings'][number]): boolean =>
    culprits.length === 1 && culprits.every((one) => one.factor === factor && one.level === level);
  const titles = findings.filter((finding) => hasUser || !asksForUser(finding)).map(({ title }) => title);
  return hasUser || findings.some(asksForUser) ? titles : [...titles, 'nothing says that no user is declared'];
}

/** Starts a lab in which nothing is wrong and tells what was found in it all the same. Never rejects. */
export async function scoreHealthy(healthy: HealthyCase, options: LabOptions, how: DiagnoseOptions): Promise<HealthyOutcome> {
  const since = performance.now();
  const seconds = (): number => Math.round((performance.now() - since) / 100) / 10;
  try {
    await using lab = await startLab({ ...options, ...healthy.options });
    const { findings, exitCode } = await diagnoseLab(lab, how);
    const hasUser = lab.spec.identities.some(({ kind }) => kind === 'user');
    return { ...healthy, falseAlarms: falseAlarmsIn(findings, hasUser), exitCode, failed: null, seconds: seconds() };
  } catch (error) {
    const failed = error instanceof Error ? error.message : String(error);
    return { ...healthy, falseAlarms: [], exitCode: null, failed, seconds: seconds() };
  }
}
