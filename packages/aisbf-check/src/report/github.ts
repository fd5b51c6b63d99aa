import { posix } from 'node:path';
import type { JudgedCase } from '../judge/run-view.js';
import { changeLines } from '../model/change-lines.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import type { Assessment } from './assessment.js';
import type { Document } from './document.js';
import { evidenceLines, explainedSpecLines, likelyLines, reproduceCommand } from './finding-text.js';
import { headlineOf } from './headline.js';
import { oneLine } from './one-line.js';
import type { ReportContext, Reporter } from './reporter.js';
import { failureDetails, failureText, specFailures } from './specs/spec-failures.js';
import { terminalText } from './terminal-text.js';

/** A command is copied whole, so only what no command is as long as is cut. */
const MAX = 2_000;
/** GitHub keeps no more annotations of one job. */
const MAX_SPEC_ANNOTATIONS = 50;

// https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
const escapeMessage = (text: string): string => text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const escapeProperty = (text: string): string => escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** The step's log shows the message without the title, so the message begins with it. */
function annotation(level: 'error' | 'warning', title: string, details: readonly string[]): string {
  const message = [title, ...details].map((line) => oneLine(line, MAX)).join('\n');
  return `::${level} title=${escapeProperty(oneLine(title))}::${escapeMessage(message)}\n`;
}

function ofFinding(finding: Finding, { cluster, record }: Document): string {
  const reproduce = reproduceCommand(finding, record);
  return annotation(finding.severity === 'warning' ? 'warning' : 'error', finding.title, [
    ...evidenceLines(finding),
    ...explainedSpecLines(finding).map((line) => `spec: ${line}`),
    ...changeLines(finding.changes).map((line) => `changed: ${line}`),
    `cluster: ${cluster}`,
    ...likelyLines(finding).map((line) => `likely: ${line}`),
    `first check: ${finding.firstCheck}`,
    `next: ${finding.next}`,
    ...(reproduce === undefined ? [] : [`reproduce: ${reproduce}`]),
  ]);
}

/** One annotation for each line of a spec file that failed, unless waivers or a baseline tolerate all its failures. */
function ofSpecs({ view, document, causes }: Assessment, folder: string): string {
  const waived = new Set(document.findings.filter((finding) => finding.waived !== null).map(fingerprintOf));
  const isTolerated = ({ id }: JudgedCase): boolean => causes.get(id)?.every((finding) => waived.has(fingerprintOf(finding))) === true;
  return specFailures(view)
    .filter(({ first, cases }) => first.verdict.status === 'fail' && !cases.every(isTolerated))
    .slice(0, MAX_SPEC_ANNOTATIONS)
    .map((failure) => {
      const details = failureDetails(failure, view);
      const title = oneLine(`${failure.spec.name} fails ${details.targets}`);
      const place = `file=${escapeProperty(posix.join(folder, details.file))},line=${details.at.line},col=${details.at.column}`;
      const message = escapeMessage(terminalText(`${title}\n${failureText(details)}`));
      return `::${failure.spec.severity} ${place},title=${escapeProperty(title)}::${message}\n`;
    })
    .join('');
}

/** Without it a job that fails with exit code 2 shows no reason. */
function ofInconclusive(document: Document): string {
  const headline = document.verdict === 'unknown' ? headlineOf(document) : undefined;
  return headline === undefined ? '' : annotation('error', `aisbf-check of ${document.cluster} is inconclusive`, [headline.text]);
}

/** Workflow commands of GitHub Actions: one annotation for each finding that is not waived, the most severe first, then those of specs. */
export const githubReporter = {
  id: 'github',
  title: 'GitHub annotations',
  // The runner reads both streams, and standard output is for the report.
  writesTo: 'stderr',
  render: (assessment, context?: ReportContext) => {
    const { document } = assessment;
    // The annotation on the spec's own line says all that `spec-fails` says.
    const live = document.findings.filter(({ id, waived }) => waived === null && id !== 'spec-fails');
    const specs = ofSpecs(assessment, context?.folderInRepository ?? '');
    return `${ofInconclusive(document)}${live.map((finding) => ofFinding(finding, document)).join('')}${specs}`;
  },
} satisfies Reporter;
