import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { headlineOf } from '../../packages/aisbf-check/src/report/headline.js';
import type { RunChecksOptions } from '../../packages/aisbf-check/src/run/run-checks.js';
import { runSpecs } from '../../packages/aisbf-check/src/run/vitest/plugin/spec-run.js';
import { startLab } from '../../packages/lab/src/start-lab.js';
import { runAndReplay } from '../support/live-and-replay.js';
import { SPELLINGS, spelledWith, suspectsIn } from './spellings.js';

const lab = await startLab({ engine: 'native', identities: ['ops', 'admin', 'probe'], routes: ['support-private', 'direct-beta'] });
afterAll(() => lab.stop());
afterEach(() => lab.revert());

const cluster = join(lab.internals.warden.dir, 'specs-alone.yaml');

function gate(clusterFile: string, options: RunChecksOptions = {}) {
  writeFileSync(cluster, clusterFile);
  return runAndReplay({ cluster, env: lab.env, quick: true, allow: ['spends'], ...options });
}

const README = readFileSync(join(import.meta.dirname, '../../README.md'), 'utf8');
const readmeBlock = (name: string) => parse(README.split(`\`\`\`yaml\n# ${name}\n`)[1]?.split('```')[0] ?? '');

/** README's cluster file and spec, with the lab's addresses and the stores that README tells the reader to add. */
function readmeFile(keys: object = {}): string {
  const { mysql, redis } = parse(lab.clusterFile);
  return JSON.stringify({
    ...readmeBlock('aisbf-check.yaml'),
    nodes: lab.nodes.map(({ url }) => url),
    specs: readmeBlock('specs/support-bot.yaml'),
    mysql: pick(mysql, ['url']),
    redis: pick(redis, ['url', 'cachePrefix', 'responsePrefix']),
    ...keys,
  }).replace('ADMIN_TOKEN', 'AISBF_TOKEN_ADMIN');
}

await lab.upstreams.script([{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order' } }]);

describe("README's file on a healthy cluster", () => {
  const { neighbours } = parse(lab.clusterFile);
  const prefixes = { neighbours: [pick(neighbours[0], ['name', 'cachePrefix', 'responsePrefix'])] };

  test("tests the cache without repeating the spec's prompt, and says why MySQL is not proven", async () => {
    const { document, view } = await gate(readmeFile(prefixes));
    expect(document).toMatchObject({ exitCode: 0, findings: [] });
    expect(document.checks.find(({ id }) => id === 'shared-cache')?.cells.pass).toBe(6);
    expect(view.record.observations.filter(({ question }) => JSON.stringify(question).includes('order 4711'))).toHaveLength(3);
    expect(headlineOf(document)?.text).toContain('Nothing tested that the nodes use MySQL, because reading cannot tell');
  });

  test('passes with a budget for the spec alone, and says what that left out', async () => {
    const { document } = await gate(readmeFile({ ...prefixes, budget: { completions: 3 } }));
    expect(document).toMatchObject({ exitCode: 0, tests: { declared: { passed: 3 } } });
    expect(headlineOf(document)?.text).toContain('Nothing tested that the nodes use Redis, because the budget is too small');
  });

  test('is inconclusive with that budget if the cache is required', async () => {
    const { document } = await gate(readmeFile({ ...prefixes, budget: { completions: 3 }, require: ['shared-cache'] }));
    expect(document.exitCode).toBe(2);
  });

  test('does not say PASS if the spec was skipped', async () => {
    const { document } = await gate(readmeFile({ ...prefixes, require: undefined }), { allow: [] });
    expect(document.exitCode).toBe(0);
    expect(headlineOf(document)).toEqual({ word: 'WARN', text: expect.stringMatching(/^None of your declared tests passed\./) });
    expect(headlineOf(document)?.text).toContain('Nothing tested that the nodes use Redis, because that takes a chat; add --allow spends.');
  });
});

test.each([
  ['every other request fails', 'node-errors', { on: 'aisbf-2' }, /node-2 .*completion/],
  ['a dashboard change is not visible', 'node-on-sqlite', { on: 'aisbf-2' }, /node-2 does not use the shared database/],
  ['the cache returns data of another environment', 'shared-prefix', {}, /staging .*prefix/i],
  ['a token works on one endpoint but not another', 'token-scope-mcp', { on: 'admin' }, /admin.*scope|scope.*admin/],
] as const)("the plugin finds with README's file that %s", async (_symptom, fault, target, title) => {
  await lab.inject(fault, target);
  for (const [name, value] of Object.entries(lab.env)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  writeFileSync(cluster, readmeFile(pick(parse(lab.clusterFile), ['neighbours'])));
  const { testsOf } = await runSpecs(
    {
      options: { cluster, allow: ['spends'], checks: 'all', quick: true },
      files: [{ file: cluster, namePattern: undefined }],
      sessionFolder: mkdtempSync(`${cluster}-session-`),
      withAllure: false,
      isWatching: false,
    },
    new AbortController().signal,
  );
  const failed = testsOf(cluster).findings.filter(({ outcome }) => outcome.state === 'failed');
  expect(failed.map(({ name }) => name)).toEqual([expect.stringMatching(title)]);
});

test('a direct chat finds a node with a cache of its own, even without a global token', async () => {
  await lab.inject('node-memory-cache', { on: 'aisbf-2' });
  const specs = [{ name: 'beta responds', as: 'admin', chat: { model: 'beta/chat-model', prompt: 'ping' } }];
  const { document } = await gate(readmeFile({ ...pick(parse(lab.clusterFile), ['neighbours']), specs }));
  expect(document.findings).toMatchObject([{ layer: 'cache', culprits: [{ level: 'node-2' }] }]);
});

test('a node with another Redis prefix is the suspect with routes and with specs', async () => {
  await lab.inject('node-other-prefix', { on: 'aisbf-2' });
  for (const spelling of SPELLINGS) {
    const { document } = await gate(spelledWith(spelling, lab.clusterFile));
    expect([spelling, document.exitCode, suspectsIn(document, lab.clusterFile)]).toEqual([spelling, 1, ['node aisbf-2']]);
  }
});
