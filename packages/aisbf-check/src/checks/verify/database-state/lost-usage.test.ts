import { expect, test } from 'vitest';
import { instead } from '../../../../testing/stored/edits.js';
import { stored } from '../../../../testing/stored/records.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { sqlCountOf } from '../../../engine/outcomes.js';
import { rowsBefore } from '../shared-database/usage-probe.js';

const record = stored('node-writes-fail');
const counted = record.observations.filter(({ question }) => question.key.includes('around a chat') && question.isOptional);

/** Returns the result if the final count finds this many more rows than existed before the counted chats. */
function resultWith(added: number) {
  const n = Math.min(...counted.flatMap(({ outcome }) => rowsBefore(outcome) ?? [])) + added;
  const last = instead((request) => request.kind === 'sql' && request.pauseMs === 5000, {
    kind: 'answered',
    answer: { kind: 'sql', rows: [{ n }] },
  });
  const { results, sent, responses } = rerun({ record, edits: [last] });
  expect(sent.filter(({ key }) => sqlCountOf(responses.get(key)?.outcome) === n).length).toBeGreaterThan(0);
  return results.get('database-state/-/-/-/-/writable');
}

test('reports rows that never appear as lost', () => {
  expect(resultWith(counted.length - 3)).toMatchObject({ status: 'fail', code: 'usage-lost', data: { faultyNode: 'aisbf-2' } });
});

test('does not suspect a node if the rows only appear late', () => {
  expect(resultWith(counted.length)).toMatchObject({ status: 'pass' });
});
