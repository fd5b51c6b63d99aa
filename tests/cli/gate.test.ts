import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, inChildProcess } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const EXAMPLE = readFileSync(join(import.meta.dirname, '../../docs/examples/checks/no-server-banner.ts'), 'utf8');
/** This variant of the example logs the id of each process that loads it. Only a process that probes or judges needs the check. */
const NOTED = `import { appendFileSync } from 'node:fs';\nappendFileSync('processes.txt', process.pid + '\\n');\n${EXAMPLE}`;

test('gate probes and judges in one process, and counts one test for each result', async () => {
  await using place = await aWorkspace(inChildProcess);
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([node]));
  await place.write('checks/no-server-banner.ts', NOTED);
  const ran = await place.run('gate', '--json');
  const { checks } = documentSchema.parse(JSON.parse(ran.stdout));
  expect(checks).toContainEqual(expect.objectContaining({ id: 'no-server-banner', verdict: 'pass' }));
  const processes = readFileSync(join(place.folder, 'processes.txt'), 'utf8').trimEnd().split('\n');
  expect(new Set(processes).size).toBe(1);
  const tests = checks.reduce((sum, { cells: { pass, fail, unknown, notEvaluated } }) => sum + pass + fail + unknown + notEvaluated, 0);
  expect(ran.stderr).toMatch(new RegExp(`^${tests} tests, JUnit report in reports/junit\\.xml$`, 'm'));
});
