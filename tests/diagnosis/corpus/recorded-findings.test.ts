import { allChecks, assess } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';
import { recordedResults } from '../../../packages/lab/src/uses/reproduce/recorded-findings.js';

const NO_MAJORITY = 'differs-no-majority';

// In this record aisbf-1 has no rotations, and aisbf-2 restarts during one comparison of the nodes.
test.each([
  ['does not count if a node was missing from it', undefined, ['differs', 'differs', 'route-unknown']],
  ['counts if every node responded', 'no-answer', ['differs', 'differs', NO_MAJORITY, NO_MAJORITY, 'route-unknown']],
  ['counts if its check has no other failure', 'differs', [NO_MAJORITY, NO_MAJORITY, 'route-unknown']],
])('a comparison without a majority %s', (_name, omittedCode, codes) => {
  const assessment = assess(stored('a03-rotations-file-is-broken'), allChecks, { now: new Date() });
  const cases = assessment.view.cases.filter(({ result }) => omittedCode === undefined || result.code !== omittedCode);
  const { findings } = recordedResults({ ...assessment, view: { ...assessment.view, cases } }, []);
  const failures = findings.find(({ finding }) => finding.id === 'node-config-differs')?.failures;
  expect(failures?.map(({ code }) => code).toSorted()).toEqual(codes);
});
