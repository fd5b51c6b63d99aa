import { changesBetween, touchesAny } from '../../changes/changes-between.js';
import { stateOf } from '../../changes/state.js';
import type { Check } from '../../checks/core/check.js';
import type { Finding } from '../../model/finding.js';
import { messageOf } from '../../record/record-error.js';
import type { Assessment } from '../../report/assessment.js';
import type { Io } from '../process/io.js';
import { lastGreenBefore } from './last-green.js';
import { RECORDS_FOLDER } from './stored-runs.js';

/** The report waits for them. The next run goes on where this one stopped. */
const MAX_JUDGED = 10;

/** Gives each finding the changes since the last green run that touch its suspects. An earlier record never costs this run its report. */
export async function withChanges<Run extends Assessment>(run: Run, checks: readonly Check[], { cwd, stderr }: Io): Promise<Run> {
  const { view, document, causes } = run;
  try {
    const green = await lastGreenBefore(view.record.started, { folder: RECORDS_FOLDER, cwd, checks }, MAX_JUDGED);
    if (green === undefined) return run;
    const all = changesBetween(stateOf(green.view), stateOf(view));
    const findings = new Map(
      document.findings.map((finding): [Finding, Finding] => {
        const changes = all.filter((change) => touchesAny(change, finding.culprits));
        return [finding, changes.length === 0 ? finding : { ...finding, changes }];
      }),
    );
    return {
      ...run,
      document: { ...document, findings: [...findings.values()] },
      causes: new Map([...causes].map(([id, own]) => [id, own.map((finding) => findings.get(finding) ?? finding)])),
    };
  } catch (error) {
    stderr.write(`Failed to compare with the last green run: ${messageOf(error)}. Please see aisbf-check changes --debug.\n`);
    return run;
  }
}
