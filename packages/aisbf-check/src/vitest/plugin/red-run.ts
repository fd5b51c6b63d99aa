import { isAbsolute, join, relative } from 'node:path';
import { fileForCommands } from '../../cluster-file/find-cluster-file.js';
import { cooldownWarningOf } from '../../diagnose/phrases/safe-commands.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { withForwardSlashes } from '../../model/paths.js';
import { plural } from '../../model/plural.js';
import { runnable } from '../../model/runnable.js';
import { shellQuote } from '../../model/shell-quote.js';
import { toolCommand } from '../../model/tool-command.js';
import { BestEffortRecord } from '../../record/best-effort-record.js';
import type { RunEvent } from '../../record/events.js';
import { recordFileName } from '../../record/file-name.js';
import { differenceLines } from '../../report/differences/difference-terminal.js';
import { differencesFor, differencesOfRun } from '../../report/differences/run-differences.js';
import { findingHeadline, reproduceRunCommand } from '../../report/finding-text.js';
import { foldFindings, restatesFailure } from '../../report/folded-findings.js';
import { styleOf } from '../../report/style.js';
import { terminalText } from '../../report/terminal-text.js';
import { failsRun } from '../../verdict/exit-code.js';
import type { CaseOutcomes } from '../case-outcomes.js';
import type { RunJob } from './protocol.js';

const TEXT_WIDTH = 100;
const USE_COLOR = false;
const MAX_CAUSES = 5;

/** Watch mode overwrites one file, because it runs each time a file is saved. */
const WATCH_RECORD = 'vitest-watch.ndjson';

/** Returns the path as the user's shell finds it, or undefined if the record could not be written. */
export function saveRecord(events: readonly RunEvent[], cluster: string, job: RunJob, onWarning: (text: string) => void) {
  if (job.reportsFolder === undefined) return undefined;
  const record = join(job.reportsFolder, job.isWatching ? WATCH_RECORD : recordFileName(cluster, new Date()));
  using file = new BestEffortRecord({ record, onRecordLost: ({ message }) => onWarning(message) });
  for (const event of events) file.write(event.type === 'run-started' ? { ...event, savedBy: 'vitest' } : event);
  return file.path && withForwardSlashes(relative(job.userFolder ?? '', file.path));
}

export const pathForUser = (path: string, { userFolder = process.cwd() }: RunJob): string =>
  withForwardSlashes(isAbsolute(path) ? path : relative(userFolder, path));

/** Returns the command that runs a test file again, or the spec at one of its lines. */
export function commandForFile(job: RunJob, file: string, line?: number): string {
  const filter = `${pathForUser(file, job)}${line === undefined ? '' : `:${line}`}`;
  return `${job.vitestCommand ?? 'npx vitest run'} ${shellQuote(filter)}`;
}

function headlines(findings: readonly Finding[], view: RunView): readonly string[] {
  const causes = foldFindings(findings, view);
  const shown = causes.slice(0, MAX_CAUSES).map((finding) => findingHeadline(finding, styleOf(USE_COLOR), TEXT_WIDTH));
  return causes.length > shown.length ? [...shown, `... and ${plural(causes.length - shown.length, 'more finding')}`] : shown;
}

/** Returns the lines that end the output of a run that passed. Vitest's summary counts a warning only as a skipped test. */
export function warningLines({ assessment: { document, view }, options }: CaseOutcomes): readonly string[] {
  const warnings = document.findings.filter((finding) => finding.waived === null && !failsRun(finding, options.failOn));
  return headlines(warnings, view).map(terminalText);
}

/** Returns the lines that end the output of a run that failed. They repeat only the titles, and the warning against another run. */
export function closingLines(
  { assessment, options, settlement }: CaseOutcomes,
  job: Pick<RunJob, 'options' | 'userFolder'>,
): readonly string[] {
  if (settlement.exitCode === 0) return [];
  const { findings, record } = assessment.document;
  // Vitest may fail a run that the commands pass, whose document has no differences.
  const differences = differencesOfRun({ ...assessment, findings }, settlement);
  const style = styleOf(USE_COLOR);
  const failing = findings.filter((finding) => failsRun(finding, options.failOn));
  const warning = cooldownWarningOf(assessment.view, findings);
  const lines = [
    ...differenceLines(differencesFor({ differences }), style, TEXT_WIDTH),
    ...headlines(failing, assessment.view),
    ...(warning === undefined ? [] : [warning]),
  ].map((text) => terminalText(runnable(text)));
  if (record === null) return lines;
  // `judge` needs the cluster file for the custom checks beside it.
  const file = fileForCommands(job.options.cluster, job.userFolder ?? process.cwd(), process.env);
  const judge = runnable(toolCommand({ file }, 'judge', shellQuote(record)));
  const reproduce = runnable(reproduceRunCommand(assessment.document) ?? '');
  // The error of any other finding has this command already.
  const canReproduce = failing.length > 0 && failing.every(restatesFailure);
  return [...lines, '', `Full report:  ${judge}`, ...(canReproduce ? [`Reproduce it: ${reproduce}`] : [])];
}
