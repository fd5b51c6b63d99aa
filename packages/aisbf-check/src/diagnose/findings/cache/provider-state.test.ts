import { expect, it } from 'vitest';
import { diagnosed } from '../../../../testing/stored/diagnosed.js';
import { stored } from '../../../../testing/stored/records.js';
import { withResults } from '../../../../testing/stored/with-results.js';
import { failsWith } from '../../../judge/result-queries.js';
import { diagnoseFully } from '../../diagnose.js';

it.each([
  ['cache-left-at-sqlite', 'provider-state-not-shared'],
  ['redis-evicts-provider-state', 'cache-loses-keys'],
])('the missing provider state of %s gives only %s', (record, id) => {
  const { view, findings } = diagnosed(stored(record));
  expect(view.cases.some(failsWith('no-provider-state'))).toBe(true);
  expect(findings).toMatchObject([{ id }]);
});

it.each(['redis-full', 'redis-read-only'])('%s explains a missing provider state', (record) => {
  const { view } = diagnosed(stored(record));
  const scan = diagnosed(stored('cache-left-at-sqlite')).view.cases.find(failsWith('no-provider-state')) ?? expect.unreachable();
  const edited = withResults(view, [
    { where: ({ check, part }) => check === scan.test.check && part === scan.test.part, code: 'no-provider-state' },
  ]);
  expect(edited.cases.some(failsWith('no-provider-state'))).toBe(true);
  expect(diagnoseFully(edited, new Date(view.record.started.at)).findings).toMatchObject([{ id: 'cache-refuses-writes' }]);
});
