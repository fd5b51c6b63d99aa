import { markdownText, terminalText } from 'aisbf-check/commands';
import { newJUnit, plainTable } from 'aisbf-check/runs';
import { stubNote } from '../../components/providers/provider-types.js';
import { type DrillReport, failureText, testsOf } from './report.js';
import {
  commandLines,
  labSentence,
  limitSentences,
  otherModeNotes,
  otherNotes,
  type Problem,
  problemsOf,
  stubSentences,
  symptomSentences,
  verdictSentence,
} from './sentences.js';
import { providerTable, sharedOutageLines } from './table.js';

const REQUIRED_TITLE = 'Required, but not met:';
const UNREQUIRED_TITLE = 'Other failures (not blocking):';
/** Commands are long, so the terminal shows only the first ones. */
const MAX_COMMANDS = 3;

const paragraphs = (blocks: readonly (readonly string[])[]): string =>
  `${blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;

const titled = (title: string, lines: readonly string[]): readonly string[] => (lines.length === 0 ? [] : [title, ...lines]);

function problemLines(problems: readonly Problem[], maxCommands: number): readonly string[] {
  return problems.flatMap(({ heading, cause, command }, index) => [
    heading,
    `  ${cause}`,
    ...(command === undefined || index >= maxCommands ? [] : [`  $ ${command}`]),
  ]);
}

export function renderText(report: DrillReport, { showsSymptoms = false } = {}): string {
  const { columns, lines } = providerTable(report);
  const hint = commandLines(report).length === 0 ? [] : ['drill.md has a command that shows each failure.'];
  return terminalText(
    paragraphs([
      titled(REQUIRED_TITLE, problemLines(problemsOf(report, { required: true }), MAX_COMMANDS)),
      stubSentences(report),
      [...report.unknownNames, ...report.rows.flatMap(otherModeNotes)],
      lines.length === 0 ? [] : [plainTable(columns, lines)],
      sharedOutageLines(report),
      titled(UNREQUIRED_TITLE, problemLines(problemsOf(report, { required: false }), 0)),
      showsSymptoms ? symptomSentences(report) : [],
      [...limitSentences(report), ...otherNotes(report), ...hint],
      [verdictSentence(report), labSentence(report)],
    ]),
  );
}

export function renderMarkdown(report: DrillReport): string {
  const tableRow = (cells: readonly string[]): string => `| ${cells.map((cell) => markdownText(cell)).join(' | ')} |`;
  const list = (items: readonly string[]) => items.map((item) => `- ${markdownText(item)}`);
  const problems = (required: boolean) => list(problemsOf(report, { required }).map(({ heading, cause }) => `${heading}: ${cause}`));
  const { columns, lines } = providerTable(report);
  const [symptomTitle = '', ...symptoms] = symptomSentences(report);
  const commands = commandLines(report).map((line) => line.replaceAll(/^/gm, '    '));
  return paragraphs([
    ['## Drill'],
    [markdownText(verdictSentence(report))],
    titled(`${REQUIRED_TITLE}\n`, problems(true)),
    list([...stubSentences(report), ...report.unknownNames, ...report.rows.flatMap(otherModeNotes)]),
    lines.length === 0 ? [] : [tableRow(['', ...columns]), `|${'---|'.repeat(columns.length + 1)}`, ...lines.map(tableRow)],
    list(sharedOutageLines(report)),
    titled(`${UNREQUIRED_TITLE}\n`, problems(false)),
    titled(`${symptomTitle}\n`, list(symptoms)),
    commands.length === 0 ? [] : ['<details><summary>To see a failure for yourself</summary>', '', ...commands, '', '</details>'],
    [markdownText(labSentence(report))],
    list([...limitSentences(report), ...otherNotes(report)]),
  ]);
}

/** A failure that nothing requires is a skipped test, so that the file agrees with the exit code. */
export function renderJUnit(report: DrillReport): string {
  const builder = newJUnit();
  for (const row of report.rows) {
    const suite = builder.testSuite().name(row.label).property('lab', labSentence(report));
    for (const stub of report.standIns) suite.property(stub.isAccepted ? 'assumed' : 'stand-in', stubNote(stub));
    for (const test of testsOf(row)) {
      const testCase = suite.testCase().className(row.label).name(test.outage);
      if (test.measuredWith !== undefined) testCase.skipped().standardOutput(test.reason);
      if (test.status === 'pass') continue;
      testCase.standardOutput(failureText(test));
      if (!test.required) testCase.skipped();
      else if (test.status === 'fail') testCase.failure(failureText(test));
      else testCase.error(test.reason);
    }
  }
  if (report.symptoms.length === 0) return builder.build();
  const suite = builder.testSuite().name('a spec fails when');
  for (const { symptom, noticedBy, notTried } of report.symptoms) {
    const testCase = suite.testCase().className('a spec fails when').name(symptom);
    if (noticedBy.length > 0) testCase.standardOutput(noticedBy.join('\n'));
    else testCase.skipped().standardOutput(notTried ?? 'no spec fails');
  }
  return builder.build();
}
