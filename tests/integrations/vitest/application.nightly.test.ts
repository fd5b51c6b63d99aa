// Each test follows what an earlier one printed, so they run in order.
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { anApplication } from './application.js';

const SPECS = `- { name: health, as: ops, request: GET /health }
- name: greets
  as: ops
  chat: { model: rotation/support-private-rotation, prompt: Greet the shopper }
`;

let lab: Lab;
let app: Awaited<ReturnType<typeof anApplication>>;
let screen = '';

beforeAll(async () => {
  lab = await startLab({ nodes: 3, engine: 'native' });
  app = await anApplication({
    AISBF_CHECK_NODES: lab.nodes.map(({ url }) => url).join(),
    AISBF_CHECK_TOKEN: lab.clientOptions('ops').apiKey,
  });
});
afterAll(async () => {
  await lab?.stop();
  await app?.remove();
});

async function run(line: string, expectedCode: number, cwd?: string): Promise<string> {
  const { all, exitCode } = await app.shell(line, cwd);
  screen += `$ ${line}\n${all}\n`;
  expect(exitCode, all).toBe(expectedCode);
  return all;
}

const printed = (pattern: RegExp, text = screen): string => pattern.exec(text)?.[1] ?? expect.unreachable(`${pattern} is not in:\n${text}`);

async function countGreetings(): Promise<number> {
  const requests = await Promise.all(['alpha', 'beta'].map((provider) => lab.upstreams.requests(provider)));
  return requests.flat().filter((request) => JSON.stringify(request).includes('Greet the shopper')).length;
}

test('init edits no file, and offers no command that would pass without the cluster', async () => {
  const config = await app.read('vitest.config.ts');
  const output = await run('aisbf-check init --from-env --suite', 0);
  expect(output).toContain('does not include cluster.test.ts');
  expect(output).not.toContain('Run it with');
  expect(await app.read('vitest.config.ts')).toBe(config);
  await app.write('specs/shop.yaml', SPECS);
});

test("among the other tests, cluster.test.ts names the fake timers, and its remedy leaves the application's timers faked", async () => {
  await run('mv cluster.test.ts test/', 0);
  await run('vitest run cluster.test.ts', 1);
  const remedy = printed(/fake timers .* Please call (\S+) in this file/);
  const suite = await app.read('test/cluster.test.ts');
  await app.write('test/cluster.test.ts', suite.replace('await ', `import { vi } from 'vitest';\n${remedy};\nawait `));
  expect(await run('vitest run --project=unit', 0)).toContain('Test Files  2 passed (2)');
  await run('rm test/cluster.test.ts', 0);
});

test('the printed project sends each spec once, and has no test of the application', async () => {
  const config = await app.read('vitest.config.ts');
  const entry = printed(/^ {2}(\{ .*aisbfCheck.*)/m);
  await app.write('vitest.config.ts', `${printed(/^ {2}(import .*)/m)}\n${config.replace('projects: [', `projects: [${entry}`)}`);
  const before = await countGreetings();
  expect(await run(printed(/run the specs with: (.*)/), 0)).toContain('Test Files  3 passed (3)');
  // Each node sends the spec directly to the route's member, and then through the route.
  expect((await countGreetings()) - before).toBe(2 * lab.nodes.length);
});

test('the printed script for npm test sends no chat', async () => {
  const before = await countGreetings();
  expect(await run(printed(/out of npm test, let it run: (.*)/), 0)).toContain('Test Files  2 passed (2)');
  expect(await countGreetings()).toBe(before);
});

test('the commands of a failed run repeat the spec, run the checks and show the report', async () => {
  const fault = await lab.inject('node-lacks-rotation', { on: 'aisbf-1' });
  await run('vitest run specs/shop.yaml', 1);
  const repeat = printed(/Repeat it with: (.*)/);
  expect(await run(repeat, 1)).toMatch(/FAIL .* > greets > on n1/);
  expect(await run(printed(/Full report: +(.*)/), 1)).toContain('greets > on n1');
  await fault.revert();
  expect(await run(repeat, 0)).toContain('3 passed | 3 skipped');
  expect(await run(printed(/To run them: (.*)/), 0)).toMatch(/Checks: \d+ passed, 0 failed/);
});

test("the commands of reproduce and of its README run its test, which stays out of the application's suite", async () => {
  await run(`${printed(/(npx --no-install aisbf-check reproduce .*)/)} --engine native`, 0);
  expect(await run(printed(/test it +(.*)/), 0)).toContain('Tests  2 passed (2)');
  const folder = dirname(printed(/test it .* (\S+)/));
  const inReadme = printed(/(npx vitest run .*?) +#/, await app.read(`${folder}/README.md`));
  expect(await run(`${inReadme.replace(' run ', ' list ')} --filesOnly`, 0, folder)).toBe('repro.test.ts');
  expect(await run('vitest list --filesOnly', 0)).not.toContain('repro.test.ts');
});
