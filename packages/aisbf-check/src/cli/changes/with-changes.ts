import { changesBetween, touchesAny } from '../../changes/changes-between.js';
import { stateOf } from '../../changes/state.js';
import type { Check } from '../../engine/check.js';
import type { Finding } from '../../model/finding.js';
import { messageOf } from '../../model/message-of.js';
import { toolCommand } from '../../model/tool-command.js';
import { RECORDS_FOLDER } from '../../record/file-name.js';
import type { Assessment } from '../../report/assessment.js';
import type { Io } from '../process/io.js';
import { lastGreenBefore } from './last-green.js';

/** The report waits while earlier runs are evaluated, so their number is limited. Results are cached, so the next run searches further back. */
const MAX_EVALUATED_RUNS = 10;

/**
 * Adds to each finding the changes that affect its suspected components. The changes are those since the last run that exited 0. If an
 * earlier record cannot be read, it prints a warning and returns the run unchanged.
 */
export async function withChanges<Run extends Assessment>(run: Run, checks: readonly Check[], { cwd, stderr }: Io): Promise<Run> {
  const { view, document, causes } = run;
  const { file } = view.ctx.cluster;
  const command = file === undefined ? {} : { changesCommand: toolCommand({ file }, 'changes') };
  try {
    const lastGreenRun = await lastGreenBefore(view.record.started, { folder: RECORDS_FOLDER, cwd, checks }, MAX_EVALUATED_RUNS);
    if (lastGreenRun === undefined) return run;
    const allChanges = changesBetween(stateOf(lastGreenRun.view), stateOf(view));
    const annotated = new Map(
      document.findings.map((finding): [Finding, Finding] => {
        const changes = allChanges.filter((change) => touchesAny(change, finding.culprits));
        return [finding, changes.length === 0 ? finding : { ...finding, changes, ...command }];
      }),
    );
    const annotate = (finding: Finding): Finding => annotated.get(finding) ?? finding;
    return {
      ...run,
      document: { ...document, findings: [...annotated.values()] },
      causes: new Map([...causes].map(([id, findings]) => [id, findings.map(annotate)])),
    };
  } catch (error) {
    stderr.write(
      `Failed to compare with the last green run: ${messageOf(error)}. Please see ${toolCommand({ file }, 'changes --debug')}.\n`,
    );
    return run;
  }
}
