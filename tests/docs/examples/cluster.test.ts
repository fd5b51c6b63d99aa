import { cp, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { copyInstalledPackages } from '../../support/tarballs.js';
import { withFault } from '../../support/with-fault.js';

/** These tests copy `examples/cluster` into a folder that has the tarballs installed, and run it against a lab. */
const root = fileURLToPath(new URL('../../..', import.meta.url));
const MINUTES = 60_000;
const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];

const results = z.object({
  testResults: z.array(
    z.object({
      name: z.string(),
      assertionResults: z.array(
        z.object({ ancestorTitles: z.array(z.string()), title: z.string(), status: z.string(), failureMessages: z.array(z.string()) }),
      ),
    }),
  ),
});

let project: string;
let lab: Lab;

beforeAll(async () => {
  project = await realpath(await mkdtemp(join(tmpdir(), 'aisbf-check-example-')));
  await cp(join(root, 'examples', 'cluster'), project, { recursive: true });
  await copyInstalledPackages(project);
  const script = [
    { when: { contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: {} } },
    { when: { contains: 'as JSON' }, json: { topic: 'shipping' } },
  ];
  lab = await startLab({ nodes: 3, engine: 'native', script });
}, 10 * MINUTES);

afterAll(async () => {
  await lab?.stop();
  await rm(project, { recursive: true, force: true });
}, 2 * MINUTES);

/** Runs Vitest in a folder of the project, as `npm test` does. Tests are named as in its verbose output. */
async function suite(folder: string, clusterFile = 'aisbf-check.yaml') {
  const addresses = Object.fromEntries(lab.nodes.map(({ url }, index) => [`NODE_${index + 1}_URL`, url]));
  const env = {
    ...lab.env,
    ...addresses,
    BALANCER_URL: lab.balancer.url,
    ADMIN_TOKEN: lab.env['AISBF_TOKEN_ADMIN'] ?? '',
    AISBF_CHECK_CLUSTER: clusterFile,
    XDG_CACHE_HOME: project,
    CI: '1',
  };
  const output = join(project, 'results.json');
  await rm(output, { force: true });
  const words = ['test', '--silent', '--', '--root', folder, '--reporter=json', `--outputFile=${output}`];
  const { exitCode } = await execa('npm', words, { cwd: project, env, reject: false });
  const tests = results.parse(JSON.parse(await readFile(output, 'utf8'))).testResults.flatMap(({ name: file, assertionResults }) =>
    assertionResults.map(({ ancestorTitles, title, ...result }) => ({
      name: [relative(folder, file), ...ancestorTitles, title].join(' > '),
      ...result,
    })),
  );
  return { exitCode, tests };
}

test('passes on a healthy cluster, with a test for each spec on every node', { timeout: 5 * MINUTES }, async () => {
  const { exitCode, tests } = await suite(project);
  const others = tests.filter(({ name, status }) => name.startsWith('specs/') && status !== 'passed');
  // The example does not allow changes.
  expect(others).toMatchObject(NODES.map((id) => ({ name: expect.stringMatching(`a rotation saved .* on ${id}$`), status: 'skipped' })));
  expect(tests).toContainEqual(
    expect.objectContaining({ name: expect.stringMatching(/^aisbf-check.yaml > check identities/), status: 'passed' }),
  );
  expect(tests.filter(({ name }) => name.includes('> finding: '))).toEqual([]);
  const names = tests.map(({ name }) => name);
  for (const id of NODES) {
    expect(names).toContain(`specs/playbook.yaml > autoselect/chat-default answers > on ${id}`);
    expect(names).toContain(`specs/support-bot.yaml > the bot looks up the order > on ${id}`);
    expect(tests).toContainEqual(
      expect.objectContaining({ name: `aisbf-check.yaml > consistency rotations > on ${id}`, status: 'passed' }),
    );
  }
  expect(exitCode).toBe(0);
});

test('with every commented setting enabled, a finding names a node that lacks a rotation', { timeout: 5 * MINUTES }, async () => {
  const commented = await readFile(join(project, 'aisbf-check.yaml'), 'utf8');
  await writeFile(join(project, 'whole.yaml'), commented.replace(/# (?=- |[a-z]+: )/g, ''));
  const { exitCode, tests } = await withFault(lab, 'node-lacks-rotation:aisbf-2', () => suite(project, 'whole.yaml'));
  const findings = tests.filter(({ name, status }) => name.includes('> finding: ') && status === 'failed');
  expect(findings).toMatchObject([{ name: expect.stringContaining('aisbf-2') }]);
  const statuses = new Map(tests.map(({ name, status }) => [name, status]));
  expect(statuses.size).toBe(tests.length);
  expect(statuses.get('specs/playbook.yaml > rotation/support-private-rotation answers > on aisbf-2')).toBe('failed');
  expect(statuses.get('specs/playbook.yaml > rotation/support-private-rotation answers > on aisbf-3')).toBe('passed');
  expect(statuses.get('specs/playbook.yaml > the node is healthy > through the balancer')).toBe('passed');
  expect(exitCode).toBe(1);
});
