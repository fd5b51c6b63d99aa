import { isEqual, uniq, without } from 'es-toolkit';
import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import type { LabSpec } from '../../../topology/spec.js';
import type { CheckOutcome, NoTest } from './checks-on-files.js';
import { caseLine, nodesWithSettings } from './run-checks.js';

function describeNoTest(why: NoTest): string {
  switch (why.kind) {
    case 'does-not-decide':
      return 'it is a warning or is waived, and the record also has an error';
    case 'custom-check':
      return 'the lab of reproduce runs no custom checks';
    case 'passes':
      return 'its checks pass in a lab of your files';
    case 'not-run':
      return 'its checks do not apply in a lab of your files';
    case 'files-are-not-the-cause':
      return why.release === undefined
        ? 'a lab with its own settings has this finding too, so your files are not the cause'
        : `your files are not the cause, but the release: a lab with its own settings has this finding on AISBF ${why.release}, and not on ${DEFAULT_RELEASE}`;
    case 'fails-otherwise':
      return `a lab of your files fails in another way: ${why.titles[0] ?? why.cases.slice(0, 1).map(caseLine).join()}`;
  }
}

/** Says for each finding of checks without a test why it has none. */
export const noTestLines = (outcomes: readonly CheckOutcome[]): readonly string[] =>
  outcomes.flatMap((outcome) => (outcome.test === undefined ? `"${outcome.finding.title}": ${describeNoTest(outcome.why)}` : []));

/** Whether a control has cleared the team's files of every finding that decides the result. */
export function areFilesCleared(outcomes: readonly CheckOutcome[]): boolean {
  const kinds = outcomes.map((outcome) => (outcome.test === undefined ? outcome.why.kind : 'tested'));
  return isEqual(uniq(without(kinds, 'does-not-decide')), ['files-are-not-the-cause']);
}

export function checkNotes(outcomes: readonly CheckOutcome[], files: LabSpec): readonly string[] {
  const extra = outcomes.flatMap((outcome) => (outcome.test === undefined ? [] : outcome.extra.slice(0, 1)));
  const passesInLab = outcomes.some((outcome) => outcome.test === undefined && outcome.why.kind === 'passes');
  const lacksSettings = passesInLab && nodesWithSettings(files).length < files.nodes.length;
  return [
    ...uniq(extra.map((one) => `the test also stays red while this test fails in the lab, which passed in the record: ${caseLine(one)}`)),
    ...(lacksSettings ? ['your files have no aisbf.json, so the nodes ran with settings of the lab. Please add that file'] : []),
  ];
}
