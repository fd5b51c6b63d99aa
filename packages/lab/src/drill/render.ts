import { markdownText, terminalText } from 'aisbf-check/commands';
import { newJUnit, plainTable } from 'aisbf-check/runs';
import { chunk, range } from 'es-toolkit';
import { type DrillReport, failureText, testsOf } from './report.js';
import { cellText, commandLines, failureSentences, labSentence, limitSentences, symptomSentences, verdictSentence } from './sentences.js';

const DEFAULT_WIDTH = 140;
const COLUMNS_PER_PROVIDER = 3;

const paragraphs = (blocks: readonly (readonly string[])[]): string =>
  `${blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;

const drilledRows = ({ rows }: DrillReport) => rows.filter(({ cells }) => cells.length > 0);

/** Splits the table into parts that fit the width. A provider's columns stay together. */
function tables(report: DrillReport, width: number): readonly string[] {
  const rows = drilledRows(report);
  const table = (columns: readonly number[]): string => {
    const isShown = (_: unknown, index: number): boolean => columns.includes(index);
    const headings = report.outages.filter(isShown).map(({ name }) => name);
    return plainTable(
      headings,
      rows.map(({ label, cells }) => [label, ...cells.filter(isShown).map(cellText)]),
    );
  };
  const fits = (columns: readonly number[]): boolean =>
    table(columns)
      .split('\n')
      .every((line) => line.length <= width);
  const parts: number[][] = [];
  for (const columns of chunk(range(report.outages.length), COLUMNS_PER_PROVIDER)) {
    const last = parts.at(-1);
    if (last !== undefined && fits([...last, ...columns])) last.push(...columns);
    else parts.push(columns);
  }
  return rows.length === 0 ? [] : parts.map(table);
}

/** The long commands come first, so that the table and the verdict stay on the screen. */
export function renderText(report: DrillReport, width = DEFAULT_WIDTH): string {
  const commands = commandLines(report);
  return terminalText(
    paragraphs([
      commands.length === 0 ? [] : ['To see a failure for yourself:', ...commands],
      ...tables(report, width).map((table) => [table]),
      limitSentences(report),
      failureSentences(report),
      symptomSentences(report),
      report.notes,
      [verdictSentence(report), labSentence(report)],
    ]),
  );
}

export function renderMarkdown(report: DrillReport): string {
  const tableRow = (cells: readonly string[]): string => `| ${cells.map((cell) => markdownText(cell)).join(' | ')} |`;
  const list = (lines: readonly string[]) => lines.map((line) => `- ${markdownText(line)}`);
  const headings = ['', ...report.outages.map(({ name }) => name)];
  const rows = drilledRows(report).map(({ label, cells }) => tableRow([label, ...cells.map(cellText)]));
  const symptoms = symptomSentences(report);
  const commands = commandLines(report).map((line) => line.replaceAll(/^/gm, '    '));
  return paragraphs([
    ['## Drill'],
    [markdownText(verdictSentence(report))],
    rows.length === 0 ? [] : [tableRow(headings), `|${'---|'.repeat(headings.length)}`, ...rows],
    limitSentences(report).map((line) => markdownText(line)),
    list(failureSentences(report)),
    symptoms.slice(0, 1),
    list(symptoms.slice(1)),
    commands.length === 0 ? [] : ['<details><summary>To see a failure for yourself</summary>', '', ...commands, '', '</details>'],
    [markdownText(labSentence(report))],
    list(report.notes),
  ]);
}

/** A failure that nothing requires is a skipped test, so that the file agrees with the exit code. */
export function renderJUnit(report: DrillReport): string {
  const builder = newJUnit();
  for (const row of report.rows) {
    const suite = builder.testSuite().name(row.label).property('lab', labSentence(report));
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
