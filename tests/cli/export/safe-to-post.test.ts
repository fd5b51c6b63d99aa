import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { difference, uniq } from 'es-toolkit';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { httpServer } from '../../runner/support/servers.js';
import { aWorkspace, type CommandOutput } from '../command-line.js';
import { PLANTED, plant, plantedFiles } from './planted-files.js';
import { keysWithout, textKeysOf } from './schema-texts.js';

/** These keys hold or refer to ids. An export keeps ids, because findings name them. */
const ID_KEYS = [
  ...['name', 'environment', 'release', 'entry.upstreamHeader', 'nodes.id', 'identities.id', 'identities.username'],
  ...['redis.cachePrefix', 'redis.responsePrefix', 'neighbours.name', 'neighbours.cachePrefix', 'neighbours.responsePrefix'],
  ...['neighbours.probe.identity.id', 'neighbours.probe.identity.username', 'neighbours.probe.model'],
  ...['rateLimit.identity.id', 'rateLimit.identity.username', 'routes.id', 'routes.model', 'routes.identities'],
  ...['consistency.id', 'consistency.as', 'require', 'waivers.finding', 'acceptedDifferences.node', 'chat.model', 'spec.as', 'spec.on'],
];
const DURATION_AND_COUNT_KEYS = ['spec.within', 'spec.passes'];

const lab = await startLab({ engine: 'native', nodes: 2, identities: ['ops', 'admin', 'probe'], routes: ['direct-beta'] });
afterAll(() => lab.stop());
const echo = await httpServer(({ url, headers }, response) => void response.writeHead(404).end(`${headers.host} has no ${url}`));
afterAll(() => echo[Symbol.asyncDispose]());
const workspace = await aWorkspace();
afterAll(() => workspace[Symbol.asyncDispose]());

const files = plantedFiles(lab, new URL(echo.url).host);
for (const [name, text] of Object.entries(files)) await workspace.write(plant(name), text);

const run = (line: string) => workspace.runWith({ ...lab.env, [plant('§variable')]: 'token-0123456789' }, ...plant(line).split(' '));

function plantedWordsIn(file: string): readonly string[] {
  const text = readFileSync(join(workspace.folder, plant(file)), 'utf8');
  return uniq([...text.matchAll(new RegExp(PLANTED, 'gi'))].map(({ index }) => text.slice(Math.max(0, index - 60), index + 30)));
}

/** Specs are renamed, so only the other suspects can be compared. */
function outcomeOf({ stdout, stderr }: CommandOutput) {
  expect(stdout, stderr).toContain('"findings"');
  const { exitCode, findings } = documentSchema.parse(JSON.parse(stdout));
  const lines = findings.map(({ id, severity, waived, culprits }) => {
    const suspects = culprits.map(({ factor, level }) => (factor === 'spec' ? factor : level));
    return [id, waived === null ? severity : 'waived', ...suspects].join(' ');
  });
  return { exitCode, findings: lines.toSorted() };
}

/** Asserts that the record has planted words, that its export has none, and that both give the same outcome, which it returns. */
async function expectNoPlantedWordInExport(command: string, cluster: keyof typeof files) {
  const outcome = outcomeOf(await run(`${command} --cluster ${cluster} --record §record.ndjson --json`));
  expect(plantedWordsIn('§record.ndjson').length).toBeGreaterThan(10);
  const exported = await run(`export §record.ndjson --cluster ${cluster} --out ticket.ndjson`);
  expect(exported.exitCode, exported.stderr).toBe(0);
  expect.soft(plantedWordsIn('ticket.ndjson')).toEqual([]);
  expect.soft(exported.stderr).not.toContain('does not lead to all findings');
  await using recipient = await aWorkspace();
  expect.soft(outcomeOf(await recipient.run('judge', join(workspace.folder, 'ticket.ndjson'), '--json'))).toEqual(outcome);
  return outcome;
}

async function cacheOutdatedAnswer(): Promise<void> {
  const json = { model: 'rotation/coding-quick', messages: [{ role: 'user', content: plant('§question') }] };
  await lab.redis.command('FLUSHDB');
  await send(`${lab.node('aisbf-1').url}/api/v1/chat/completions`, { token: lab.token('ops'), json });
  const [key] = z.tuple([z.string()]).parse(await lab.redis.command('KEYS', `${lab.spec.environments.production.responsePrefix}*`));
  const entry = JSON.parse(String(await lab.redis.command('GET', key)).replace('hello from', plant('§reply')));
  await lab.redis.command('SET', key, JSON.stringify({ ...entry, created: entry.created - 3600 }), 'KEEPTTL');
}

test('a word is planted in every key of the schemas that takes a text', () => {
  const parsed = (...names: readonly (keyof typeof files)[]) => names.map((name) => parse(files[name]));
  const keys = [
    ...textKeysOf('cluster', parsed('§green.yaml', '§red.yaml', '§copy.yaml', '§connections.yaml')),
    ...textKeysOf('specs', parsed('§specs/§passing.yaml', '§specs/§failing.yaml')),
  ];
  expect(keys.map(([name]) => name)).toEqual(expect.arrayContaining(['nodes.drain.reason', 'matcher.contains']));
  expect(difference(keysWithout(PLANTED, keys), [...ID_KEYS, ...DURATION_AND_COUNT_KEYS])).toEqual([]);
});

test('the export of a green run with all checks has no planted word', async () => {
  expect(await expectNoPlantedWordInExport('diagnose', '§green.yaml')).toEqual({ exitCode: 0, findings: expect.anything() });
});

test('the export of a quick run of selected specs has no planted word', async () => {
  expect(await expectNoPlantedWordInExport('gate --quick --tag §tag', '§copy.yaml')).toEqual({ exitCode: 0, findings: expect.anything() });
});

test('the export of a red run with all checks has no planted word', async () => {
  await using _fault = await lab.inject('node-on-sqlite', { on: 'aisbf-2' });
  await cacheOutdatedAnswer();
  const { findings } = await expectNoPlantedWordInExport('diagnose', '§red.yaml');
  expect(findings).toEqual(expect.arrayContaining(['cached-response-outdated error response_cache', 'spec-fails waived spec']));
});

test('the export of a run that reaches no node or store has no planted word', async () => {
  expect((await expectNoPlantedWordInExport('diagnose', '§connections.yaml')).exitCode).not.toBe(0);
});
