import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../packages/lab/src/lab.js';
import { startLab } from '../../packages/lab/src/start-lab.js';
import { install, packInto, VITEST } from '../support/tarballs.js';
import { withFault } from '../support/with-fault.js';

/**
 * `examples/cluster`, copied into an empty folder as somebody else would, with aisbf-check from its tarball, against a lab in containers where
 * a Docker engine answers.
 */
const root = fileURLToPath(new URL('../..', import.meta.url));
const MINUTES = 60_000;

const results = z.object({
  testResults: z.array(
    z.object({
      name: z.string(),
      assertionResults: z.array(z.object({ fullName: z.string(), status: z.string(), failureMessages: z.array(z.string()) })),
    }),
  ),
});

let project: string;
let lab: Lab;

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'aisbf-check-example-'));
  await cp(join(root, 'examples', 'cluster'), project, { recursive: true });
  const tarballs = await packInto(project);
  // Its package.json names a package that makes Allure's pages only.
  await execa('npm', ['pkg', 'delete', 'devDependencies'], { cwd: project });
  await install(project, tarballs['aisbf-check'], ...VITEST);
  lab = await startLab({ nodes: 3, engine: 'auto' });
}, 10 * MINUTES);

afterAll(async () => {
  await lab?.stop();
  await rm(project, { recursive: true, force: true });
}, 2 * MINUTES);

/** Runs the example's suite as `npm test` does there. */
async function suite(clusterFile = 'aisbf-check.yaml', testFile = 'cluster.test.ts') {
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
  const { stdout, exitCode } = await execa('npm', ['test', '--silent', '--', testFile, '--reporter=json'], {
    cwd: project,
    env,
    reject: false,
  });
  const tests = results.parse(JSON.parse(stdout)).testResults.flatMap(({ assertionResults }) => assertionResults);
  return { exitCode, tests };
}

test('is green on a healthy cluster, with a test for each route on every node', { timeout: 5 * MINUTES }, async () => {
  const { exitCode, tests } = await suite();
  expect(tests.filter(({ status }) => status === 'failed')).toEqual([]);
  const passed = tests.filter(({ status }) => status === 'passed').map(({ fullName }) => fullName);
  for (const node of ['aisbf-1', 'aisbf-2', 'aisbf-3'])
    for (const route of ['chat-default', 'support-private-rotation', 'coding-default'])
      expect(passed).toContain(`${route} as admin on ${node}`);
  expect(passed.filter((name) => name.endsWith('offers the support rotation'))).toHaveLength(3);
  expect(exitCode).toBe(0);
});

test('with all that its comments offer: the first test names a node that lacks a rotation', { timeout: 5 * MINUTES }, async () => {
  const commented = await readFile(join(project, 'aisbf-check.yaml'), 'utf8');
  await writeFile(join(project, 'whole.yaml'), commented.replace(/# (?=- |[a-z]+: )/g, ''));
  const { exitCode, tests } = await withFault(lab, 'node-lacks-rotation:aisbf-2', () => suite('whole.yaml'));
  expect(tests[0]).toMatchObject({ fullName: expect.stringMatching(/^finding: .*aisbf-2/), status: 'failed' });
  const statuses = new Map(tests.map(({ fullName, status }) => [fullName, status]));
  expect(statuses.size).toBe(tests.length);
  expect(statuses.get('aisbf-2 has the same rotations as the other nodes')).toBe('failed');
  expect(statuses.get('aisbf-3 has the same rotations as the other nodes')).toBe('passed');
  expect(statuses.get('greeting as admin on aisbf-1')).toBe('passed');
  expect(exitCode).toBe(1);
});

test('the spec at the top of README gives the tests shown there', { timeout: 5 * MINUTES }, async () => {
  const readme = await readFile(join(root, 'README.md'), 'utf8');
  const [spec = '', code = '', shown = ''] = [...readme.matchAll(/^```\w+\n(.*?)\n```$/gms)].map(([, block]) => block);
  const addresses = lab.nodes.map(({ url }) => url);
  await writeFile(
    join(project, 'readme.yaml'),
    spec.replace(/https?:[^"]+/g, () => addresses.shift() ?? ''),
  );
  await writeFile(join(project, 'readme.test.ts'), code);
  const { fault, place } = findFault('node-on-sqlite:aisbf-3', lab.spec);
  const { tests } = await withFaults([fault.on(lab, place)], () => suite('readme.yaml', 'readme.test.ts'));
  const marks: Readonly<Record<string, string>> = { passed: '✓', failed: '×' };
  expect(tests.map(({ status, fullName }) => `${marks[status]} ${fullName}`)).toEqual(shown.split('\n'));
});
