import { readableCaseId } from 'aisbf-check/commands';
import { type Assessment, allChecks, areTestedAgain, escapeControls, fingerprintOf, passedTests } from 'aisbf-check/runs';
import { z } from 'zod';
import { runChecksOnLab } from '../../../api/diagnose/diagnose-lab.js';
import type { Lab } from '../../../model/lab.js';
import { LabUsageError } from '../../../support/errors.js';
import { MAX_LISTED, rows } from '../result-text.js';
import type { JudgedCase } from '../spec-failures.js';
import type { SpecResult } from './run-spec.js';

export const testedFindingSchema = z.strictObject({
  title: z.string(),
  /** The checks to run. Some of them only prepare the others, or serve the diagnosis as controls. */
  checks: z.array(z.string()).min(1),
  /** The checks that failed, and must pass. */
  mustPass: z.array(z.string()).min(1),
  /** The tests that showed the finding. A check that leaves them out shows no repair. */
  tests: z.array(z.strictObject({ spec: z.string(), nodes: z.array(z.string()).readonly(), group: z.string().exactOptional() })).readonly(),
  /** The nodes that had an aisbf.json. Without that file, a node gets the lab's own healthy settings. */
  nodesWithSettings: z.array(z.string()),
});

/** A finding of checks that a lab of the team's files had, as regression.json stores it. */
export type TestedFinding = z.infer<typeof testedFindingSchema>;

export const nodesWithSettings = ({ nodes, config }: Lab['spec']): string[] =>
  nodes.map(({ id }) => id).filter((id) => (config?.byNode[id] ?? config?.shared)?.settings !== undefined);

/** Files cause no failure that needs time to appear, so the nodes are not observed. */
export const runChecksById = (lab: Lab, ids: readonly string[]): Promise<Assessment> =>
  runChecksOnLab(lab, { checks: allChecks.filter(({ id }) => ids.includes(id)), observeMs: 0 });

export const caseLine = ({ id, result }: JudgedCase): string => `${readableCaseId(id)}: ${result.reason}`;

/** Decides whether a run shows that a finding is repaired. That the finding is absent is not enough. */
export function judgeRepair({ title, mustPass, tests }: Pick<TestedFinding, 'title' | 'mustPass' | 'tests'>, run: Assessment): SpecResult {
  const cases = run.view.cases.filter(({ test }) => mustPass.includes(test.check));
  const withStatus = (...statuses: readonly string[]) => cases.filter(({ result }) => statuses.includes(result.status));
  const names = `${mustPass.length === 1 ? 'The check' : 'The checks'} ${mustPass.join(', ')}`;
  const result = (status: SpecResult['status'], lines: readonly string[]): SpecResult => ({
    status,
    report: `${lines.map(escapeControls).join('\n')}\n`,
  });

  const open = withStatus('fail', 'unknown');
  if (open.length > 0) {
    const explaining = new Set(open.flatMap(({ id }) => run.causes.get(id) ?? []).map(fingerprintOf));
    const findings = run.document.findings.filter((finding) => explaining.has(fingerprintOf(finding)));
    return result('failed', [
      `${names} did not pass in the lab`,
      ...findings.flatMap((finding) => [...rows('finding', [finding.title]), ...rows('advice', [finding.firstCheck])]),
      ...rows('tests', open.map(caseLine), MAX_LISTED),
    ]);
  }
  const hasEachPassed = mustPass.every((check) => withStatus('pass').some(({ test }) => test.check === check));
  if (hasEachPassed && areTestedAgain(tests, passedTests(run))) return result('passed', [`${names} passed in the lab`]);
  const skipped = (run.view.record.planned?.notApplicable ?? []).filter(({ check }) => mustPass.includes(check));
  const reasons = [...skipped.map(({ check, why }) => `${check}: ${why}`), ...withStatus('not-evaluated', 'not-applicable').map(caseLine)];
  return result('failed', [
    `${names} did not run the tests that had failed, so nothing shows a repair`,
    ...rows('recorded', [title]),
    ...rows('not run', reasons, MAX_LISTED),
  ]);
}

/**
 * Runs the checks that had a finding, on a lab that was started with the options of `labOnFiles`. It first reverts the lab's faults and
 * recorded responses, because the files alone gave the finding. The status is `passed` only if the failed checks ran and passed.
 * @param finding an item of `findings` in regression.json
 * @throws {LabUsageError} if it is not such an item
 */
export async function runChecksOf(lab: Lab, finding: unknown): Promise<SpecResult> {
  const { data, error } = testedFindingSchema.safeParse(finding);
  if (data === undefined) {
    const why = z.prettifyError(error).replaceAll('\n', ' ');
    throw new LabUsageError(`Failed to read the recorded finding: ${why}. Please write the test again with reproduce.`, { cause: error });
  }
  const lacking = data.nodesWithSettings.filter((node) => !nodesWithSettings(lab.spec).includes(node));
  if (lacking.length > 0) {
    const report = `The files of ${lacking.join(', ')} no longer have aisbf.json, so the lab would test its own settings. Please restore that file.`;
    return { status: 'failed', report: `${escapeControls(report)}\n` };
  }
  await lab.revert();
  return judgeRepair(data, await runChecksById(lab, data.checks));
}
