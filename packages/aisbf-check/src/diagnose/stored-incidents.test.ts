import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { eventsIn } from '../../../../tools/corpus/pack.js';
import { diagnosed, named } from '../../testing/stored/diagnosed.js';
import { recordOf } from '../record/reader.js';

function findingsOf(name: string) {
  const file = new URL(`../../../../fixtures/records/${name}.ndjson.gz`, import.meta.url);
  return diagnosed(recordOf(eventsIn(gunzipSync(readFileSync(file)).toString()))).findings;
}

test('a member that is only late is called late, with its time', () => {
  expect(findingsOf('late-member')).toMatchObject([
    { title: expect.stringContaining('provider gamma is late'), firstCheck: expect.stringContaining('6795 ms') },
  ]);
});

test("a rotation's token limit is not blamed on the request", () => {
  const text = JSON.stringify(findingsOf('member-with-token-limit'));
  expect(text).toContain('the rotation gives this member max_tokens 20');
  expect(text).not.toContain('max_tokens of the request');
});

test('a database that refuses only the nodes has one lasting failure', () => {
  expect(findingsOf('mysql-password-expired')).toMatchObject([{ id: 'no-node-reaches-database', pattern: 'always' }]);
});

test('one node whose old files name a retired model gives one finding', () => {
  expect(named(findingsOf('one-node-with-old-files'))).toEqual(['node-config-differs: node aisbf-3']);
});
