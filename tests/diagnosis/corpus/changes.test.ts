import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { mapValues, memoize } from 'es-toolkit';
import { expect, test } from 'vitest';
import { changesBetween } from '../../../packages/aisbf-check/src/changes/changes-between.js';
import { type ClusterState, stateOf, updatedState } from '../../../packages/aisbf-check/src/changes/state.js';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { contractOf } from '../../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../../packages/aisbf-check/src/judge/judge.js';
import { recordOf } from '../../../packages/aisbf-check/src/record/reader.js';
import { namedIn } from '../../../packages/aisbf-check/testing/stored/random-names.js';
import { storedText } from '../../../packages/aisbf-check/testing/stored/records.js';
import { aWorkspace } from '../../cli/command-line.js';

const stateIn = (text: string): ClusterState =>
  stateOf(
    judgeRecord(
      recordOf(
        text
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line)),
      ),
      allChecks,
      contractOf,
    ),
  );
const stored = memoize((name: string) => stateIn(storedText(name)));

const hour = (nth: number): string => `2026-12-01T0${nth}:00:00.000Z`;
const at = (nth: number, state: ClusterState): ClusterState => ({
  ...state,
  facts: mapValues(state.facts, (fact) => ({ ...fact, at: hour(nth) })),
});
const lines = (before: ClusterState, after: ClusterState) => changesBetween(at(1, before), at(2, after)).map(({ text }) => text);

/** These records come from two labs whose only fault changes no readable state. The first run exits 0. */
const [GREEN, PLAIN] = ['balancer-buffers-streams', 'node-keeps-tokens@aisbf-2'];
const [OLDER, DOWN] = ['node-other-version@aisbf-3', 'node-down@aisbf-2'];

test.each([
  [OLDER, PLAIN, 'aisbf-3 runs 0.99.84 (was 0.99.87)'],
  ['balancer-misses-node@aisbf-3', PLAIN, 'the balancer no longer sends requests to aisbf-3'],
  ['balancer-limits-request-size', PLAIN, 'the balancer now rejects requests of the declared size'],
  ['migration-behind', PLAIN, 'MySQL has lost column provider_manual_disabled.user_id'],
  ['redis-read-only', PLAIN, 'Redis has role slave (was master)'],
  ['token-scope-mcp@alice', PLAIN, 'identity alice has scope mcp (was both)'],
  ['node-other-weights@aisbf-1', GREEN, 'aisbf-1 gives alpha/chat-model weight 5 (was 10) in rotation support-private-rotation'],
  ['default-response-prefix', GREEN, 'every node keeps responses under "aisbf:response:"'],
])('%s is named, with at most two other lines', (fault, before, line) => {
  const found = lines(stored(before), stored(fault));
  expect(found).toContainEqual(expect.stringContaining(namedIn(fault, line)));
  expect(found.length).toBeLessThanOrEqual(3);
});

test('a slow MySQL is not reported as a change of the providers', () => {
  const found = lines(stored(PLAIN), stored('mysql-slow')).filter((one) => one.includes('responds in'));
  expect(found).toEqual([expect.stringMatching(/^MySQL responds in/)]);
});

test('a node that is slow on new connections only is named', () => {
  const node = namedIn(PLAIN, 'aisbf-3');
  const isFresh = (line: string) => line.includes(`"to":{"kind":"node","id":"${node}"}`) && line.includes('"fresh":true');
  const slowed = storedText(PLAIN).replace(/^.*$/gm, (line) =>
    isFresh(line) ? line.replace(/"headersMs":\d+/, '"headersMs":2600') : line,
  );
  expect(lines(stored(PLAIN), stateIn(slowed))).toEqual([expect.stringContaining(`${node} responds in 2600 ms on a new connection`)]);
});

test('ignores counters, order, times and anything that a run could not observe', () => {
  expect(lines(stored(PLAIN), stored('node-buffers-streams@aisbf-2'))).toEqual([]);
  expect(lines(stored(PLAIN), stored(DOWN))).toEqual([namedIn(DOWN, 'aisbf-2 stopped responding')]);
});

test('reports a restart between two runs, but not two workers within one run', () => {
  const orders = ['PATCH, GET, DELETE, POST, PUT', 'GET, PATCH, PUT, POST, DELETE'] as const;
  expect(lines(stored(PLAIN), stateIn(storedText(PLAIN).replaceAll(...orders)))).toEqual([
    namedIn(PLAIN, 'aisbf-3 restarted, or another process has its address'),
  ]);
  expect(lines(stored(PLAIN), stateIn(storedText(PLAIN).replace(...orders)))).toEqual([]);
});

test('a new certificate is named', () => {
  const name = 'node-certificate-expires-soon@aisbf-3';
  expect(lines(stored(name), stateIn(storedText(name).replaceAll('"validTo":"2026-12-29', '"validTo":"2027-03-29')))).toEqual([
    namedIn(name, 'aisbf-3 has a different certificate, valid until 2027-03-29 (was 2026-12-29)'),
  ]);
});

test('runs in between narrow the period', () => {
  const between = [at(2, stored(PLAIN)), at(3, stored(OLDER))];
  expect(changesBetween(at(1, stored(PLAIN)), at(4, stored(OLDER)), between)).toMatchObject([{ since: hour(2), seen: hour(3) }]);
});

test('compares a recovered node with its state before the outage', () => {
  const known = updatedState(at(1, stored(PLAIN)), at(2, stored('nothing-answers')));
  expect(changesBetween(known, at(3, stored(OLDER)))).toMatchObject([
    { text: 'every node responds again', since: hour(2) },
    { topic: 'release', since: hour(1) },
  ]);
});

test('changes and findings compare with the last passing run, skipping failed runs and other files', async () => {
  await using place = await aWorkspace();
  expect(await place.run('changes')).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining('Failed to find a run') });
  await mkdir(join(place.folder, 'reports'), { recursive: true });
  await place.write('reports/green.ndjson', storedText(GREEN));
  await place.write('reports/failed.ndjson', storedText('node-on-lagging-replica@aisbf-3'));
  await place.write('reports/other.ndjson', 'no record');
  await place.write('reports/now.ndjson', storedText('node-lacks-rotation@aisbf-3'));
  const node = namedIn('node-lacks-rotation@aisbf-3', 'aisbf-3');
  expect((await place.run('changes')).stdout).toMatch(
    new RegExp(
      String.raw`^1 change in example\n\nbetween .* UTC\n {2}${node} has lost rotation .*\n\nbefore .*green\.ndjson\nafter .*now\.ndjson`,
    ),
  );
  expect((await place.run('judge', 'reports/now.ndjson')).stdout).toMatch(
    new RegExp(`^ {2}changed +between .* UTC: ${node} has lost`, 'm'),
  );
});
