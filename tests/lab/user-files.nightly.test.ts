import { once } from 'node:events';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { portOf } from '../../packages/fake-aisbf/src/net/port-hold.js';

const ROOT = join(import.meta.dirname, '../..');
const BIN = join(ROOT, 'packages/aisbf-check/bin/aisbf-check.js');

/** This server stands in for the user's production cluster, which the lab must never contact. */
const production = createServer((socket) => {
  connections += 1;
  socket.destroy();
});
let connections = 0;
let folder: string;

const clusterFile = (address: string): string => `
entry: { url: "http://${address}", headers: { X-Client-Id: "\${CLIENT_ID}", Cookie: "gate=\${GATE}" } }
nodes: [{ id: eu-1, url: "http://${address}" }]
identities: [{ id: shop, username: shop-app, token: "\${SHOP_TOKEN}" }]
redis: { url: "redis://${address}", cachePrefix: "shop:", responsePrefix: "shop:response:" }
routes: [{ id: first, model: own/chat-model }]
specs:
  - specs/*.yaml
  - { name: in place, as: nobody, request: GET /api/models, expect: { schema: ./listing.json } }
`;

const SPECS = `
- name: greets
  as: shop
  chat: { file: hello.curl }
  expect: { content: Hello! }
- name: parts
  as: shop
  chat: { model: own/chat-model, prompt: Say goodbye. }
  expect: { content: Goodbye! }
`;

beforeAll(async () => {
  await once(production.listen(0, '127.0.0.1'), 'listening');
  folder = await mkdtemp(join(tmpdir(), 'my (app) '));
  await Promise.all(['specs', 'checks', 'lib'].map((name) => mkdir(join(folder, name))));
  await copyFile(join(ROOT, 'docs/examples/checks/no-server-banner.ts'), join(folder, 'lib/banner.ts'));
  const files = {
    'aisbf-check.yaml': clusterFile(`127.0.0.1:${portOf(production.address())}`),
    'specs/bot.yaml': SPECS,
    'specs/hello.curl': `curl https://ai.example/api/u/shop-app/chat/completions -H "X-Client-Id: $ID" --json '{"model":"own/chat-model","messages":[{"role":"user","content":"Say hello."}]}'`,
    'listing.json': '{ "required": ["data"] }',
    'checks/banner.ts': "export { noServerBanner } from '../lib/banner.ts';",
    'script.yaml': '- { when: { provider: own, contains: goodbye }, text: Farewell. }',
  };
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(folder, name), text)));
});
afterAll(async () => {
  production.close();
  await rm(folder, { recursive: true });
});

const lab = (args: string) =>
  execa(process.execPath, [BIN, 'lab', '--engine', 'native', '--cluster', 'aisbf-check.yaml', ...args.split(' ')], {
    cwd: folder,
    reject: false,
  });

describe('aisbf-check lab --cluster FILE', () => {
  test("runs the user's specs and custom checks without using the file's secrets and addresses", async () => {
    const { stdout, stderr, exitCode } = await lab('--script script.yaml -- diagnose --check specs,route-matrix,no-server-banner --json');
    expect(stderr).toContain('Providers return what your specs expect');
    expect(stderr).toContain('The copy allows spends, mutates and harm.');
    expect(exitCode, stderr).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      checks: expect.arrayContaining([expect.objectContaining({ id: 'no-server-banner' })]),
      specs: [
        { name: 'greets', file: 'specs/bot.yaml', status: 'pass' },
        { name: 'parts', file: 'specs/bot.yaml', status: 'fail' },
        { name: 'in place', file: 'aisbf-check.yaml', line: 9, status: 'pass' },
        { name: 'route first', file: 'aisbf-check.yaml', line: 6 },
      ],
    });
    expect(stdout).toContain('Farewell.');
    expect(connections).toBe(0);
  });

  test.each([
    ['--variation slow-model', 'the options cluster and variation contradict each other'],
    ['--write-cluster aisbf-check.yaml', 'it would replace aisbf-check.yaml'],
  ])('refuses %s before it starts anything', async (words, message) => {
    const { stderr, exitCode } = await lab(words);
    expect({ exitCode, stderr }).toEqual({ exitCode: 64, stderr: expect.stringContaining(message) });
  });
});
