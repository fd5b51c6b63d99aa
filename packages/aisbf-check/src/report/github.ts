import { posix } from 'node:path';
import { uniqBy } from 'es-toolkit';
import type { JudgedCase } from '../judge/run-view.js';
import { changeLines } from '../model/change-lines.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import type { Assessment } from './assessment.js';
import { differenceLine } from './differences/difference-text.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { evidenceLines, explainedSpecLines, likelyCauseLines, reproduceCommand } from './finding-text.js';
import { headlineOf } from './headline.js';
import { oneLine } from './one-line.js';
import type { ReportContext, Reporter } from './reporter.js';
import { failureDetails, failureText, specFailures } from './specs/spec-failures.js';
import { terminalText } from './terminal-text.js';

/** The limit is high so that commands, which users copy, are not truncated. */
const MAX_LINE_LENGTH = 2_000;
/** GitHub keeps at most 50 annotations per job. */
const MAX_SPEC_ANNOTATIONS = 50;

// https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
const escapeMessage = (text: string): string => text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const escapeProperty = (text: string): string => escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** The message repeats the title, because the log of a workflow step shows only the message. */
function annotation(level: 'error' | 'warning', title: string, details: readonly string[], position = ''): string {
  const message = [title, ...details].map((line) => oneLine(line, MAX_LINE_LENGTH)).join('\n');
  return `::${level} ${position}title=${escapeProperty(oneLine(title))}::${escapeMessage(message)}\n`;
}

const adviceLines = (finding: Finding): readonly string[] => [
  ...likelyCauseLines(finding).map((line) => `likely: ${line}`),
  `first check: ${finding.firstCheck}`,
];

function findingAnnotation(finding: Finding, document: Document, folder: string): string {
  const { cluster, specs = [] } = document;
  const unclear = finding.id === 'spec-unclear' ? specs.find(({ name }) => name === finding.specs?.[0]) : undefined;
  if (unclear?.warnings !== undefined) {
    const file = escapeProperty(posix.join(folder, unclear.file));
    return unclear.warnings
      .map(({ line, column, message }) => annotation('warning', finding.title, [message], `file=${file},line=${line},col=${column},`))
      .join('');
  }
  const reproduce = reproduceCommand(finding, document);
  return annotation(finding.severity === 'warning' ? 'warning' : 'error', finding.title, [
    ...differencesFor(document, finding).map(differenceLine),
    ...evidenceLines(finding),
    ...explainedSpecLines(finding).map((line) => `spec: ${line}`),
    ...changeLines(finding.changes, finding.changesCommand).map((line) => `changed: ${line}`),
    `cluster: ${cluster}`,
    ...adviceLines(finding),
    ...(finding.next === '' ? [] : [`next: ${finding.next}`]),
    ...(reproduce === undefined ? [] : [`reproduce: ${reproduce}`]),
  ]);
}

/** Such a finding says only where a spec fails, so it is part of that spec's annotation. */
const isAboutSpec = ({ id }: Finding): boolean => id === 'spec-fails' || id === 'spec-fails-on-component';

/**
 * Returns one annotation for each failed spec, at its first failed line, unless all findings that explain its failures are waived.
 *
 * @param folder the working directory, relative to the root of the repository
 */
function specAnnotations({ view, document, causes }: Assessment, folder: string): string {
  const waivedFingerprints = new Set(document.findings.filter((finding) => finding.waived !== null).map(fingerprintOf));
  const isWaived = ({ id }: JudgedCase): boolean => {
    const findings = causes.get(id);
    if (findings === undefined) return false;
    return findings.every((finding) => waivedFingerprints.has(fingerprintOf(finding)));
  };
  const failures = specFailures(view).filter(({ first, cases }) => first.result.status === 'fail' && !cases.every(isWaived));
  return uniqBy(failures, ({ spec }) => spec)
    .slice(0, MAX_SPEC_ANNOTATIONS)
    .map((first) => {
      const { spec } = first;
      const ofSpec = failures.filter((failure) => failure.spec === spec);
      const titleOf = (targets: string): string => oneLine(`"${spec.name}" fails ${targets}`);
      const blocks = ofSpec
        .map((failure) => failureDetails(failure, view))
        .map((details) => `${titleOf(details.targets)}\n${failureText(details)}`);
      const advice = document.findings
        .filter((finding) => isAboutSpec(finding) && finding.waived === null && finding.specs?.includes(spec.name))
        .map((finding) => [finding.title, ...differencesFor(document, finding).map(differenceLine), ...adviceLines(finding)])
        .map((lines) => lines.map((line) => oneLine(line, MAX_LINE_LENGTH)).join('\n'));
      const { file, at, targets } = failureDetails({ ...first, cases: ofSpec.flatMap(({ cases }) => cases) }, view);
      const position = 'isCommand' in spec ? '' : `file=${escapeProperty(posix.join(folder, file))},line=${at.line},col=${at.column},`;
      const message = escapeMessage(terminalText([...blocks, ...advice].join('\n\n')));
      return `::${spec.severity} ${position}title=${escapeProperty(titleOf(targets))}::${message}\n`;
    })
    .join('');
}

/** Without this annotation, an inconclusive job would fail with no visible reason. */
function inconclusiveAnnotation(document: Document): string {
  const headline = document.verdict === 'unknown' ? headlineOf(document) : undefined;
  return headline === undefined
    ? ''
    : annotation('error', `aisbf-check of ${document.cluster} is inconclusive`, [
        headline.text,
        ...differencesFor(document).map(differenceLine),
      ]);
}

export const githubReporter = {
  id: 'github',
  title: 'GitHub annotations',
  // GitHub's runner reads commands from both streams, and stdout is reserved for the main report.
  writesTo: 'stderr',
  render: (assessment, context?: ReportContext) => {
    const { document } = assessment;
    const findings = document.findings.filter((finding) => finding.waived === null && !isAboutSpec(finding));
    const folder = context?.folderInRepository ?? '';
    const specs = specAnnotations(assessment, folder);
    return `${inconclusiveAnnotation(document)}${findings.map((finding) => findingAnnotation(finding, document, folder)).join('')}${specs}`;
  },
} satisfies Reporter;
