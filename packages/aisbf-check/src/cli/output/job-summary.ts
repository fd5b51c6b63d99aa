import { appendFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { messageOf } from '../../model/message-of.js';
import { runnable } from '../../model/runnable.js';
import type { Assessment } from '../../report/assessment.js';
import { loadReporter } from '../../report/registry.js';
import type { Io } from '../process/io.js';
import { fileOf, type Outputs } from './outputs.js';

/** Everybody who may read a repository sees its annotations and job summaries, and GitHub masks only the secrets that it knows. */
export async function assessmentForGithub(assessment: Assessment): Promise<Assessment> {
  if (assessment.view.ctx.cluster.entry?.headers === undefined) return assessment;
  const { withEntryPlaceholders } = await import('../../privacy/entry-placeholders.js');
  return withEntryPlaceholders(assessment);
}

/**
 * Appends the Markdown report to the GitHub job summary, unless an option already writes to that file.
 * The user did not ask for this output, so a failure only prints a warning.
 */
export async function writeJobSummary({ reports }: Outputs, assessment: Assessment, { env, cwd, stderr }: Io): Promise<void> {
  const summaryPath = env['GITHUB_STEP_SUMMARY'];
  if (!summaryPath) return;
  const file = resolve(cwd, summaryPath);
  if (reports.some((output) => fileOf(output) === file)) return;
  const reporter = await loadReporter('markdown');
  const text = await reporter.render(await assessmentForGithub(assessment), { color: false, all: false });
  try {
    await appendFile(file, runnable(text));
  } catch (cause) {
    stderr.write(`Failed to write the job summary: ${messageOf(cause)}. Please make the file writable, or unset GITHUB_STEP_SUMMARY.\n`);
  }
}
