// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files

// A user pastes what the report of a lab prints. The addresses in their cluster file lead nowhere.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { aWorkspace, inChildProcess } from '../cli/command-line.js';

const LAB = 'lab --cluster shop.yaml --config aisbf --script script.yaml --engine native';
const ERROR = 'max_tokens is too large';
const MAIN = { id: 'main', name: 'main', type: 'kilo', endpoint: 'https://main.invalid/v1', api_key_required: true, api_key: 'key' };
const FILES = {
  'aisbf/providers.json': { providers: { main: { ...MAIN, models: [{ name: 'large' }], default_max_tokens: 100_000 } } },
  'aisbf/rotations.json': { rotations: {} },
  'script.yaml': [{ when: { contains: 'order 4711' }, status: 400, text: ERROR }],
  'shop.yaml': {
    nodes: ['http://n1.invalid:17765'],
    identities: [{ id: 'ops', kind: 'global', token: '${OPS_TOKEN}' }],
    specs: [{ name: 'ticket', as: 'ops', chat: { model: 'main/large', prompt: 'order 4711' } }],
  },
};

let project: Awaited<ReturnType<typeof aWorkspace>>;
let first: Awaited<ReturnType<typeof run>>;
const run = (line: string) => project.run(...line.split(' '));
const printed = (label: string, text: string): string =>
  new RegExp(`^ *${label} +(?:npx --no-install )?aisbf-check (.*?)(?: +#.*)?$`, 'm').exec(text)?.[1] ?? expect.unreachable(text);

beforeAll(async () => {
  project = await aWorkspace(inChildProcess);
  for (const [name, value] of Object.entries(FILES)) await project.write(name, JSON.stringify(value));
  first = await run(`${LAB} --node-kind fake -- diagnose --spec ticket --record bug.ndjson`);
});
afterAll(() => project?.[Symbol.asyncDispose]());

test('the lab names the setting that its fake nodes ignore', () => {
  expect(first.stderr).toMatch(/^lab: Fake nodes do not apply default_max_tokens .*start the lab with --node-kind real\.$/m);
});

test('the command that repeats the spec starts the same lab, which fails in the same way', async () => {
  const repeat = printed('repeat', first.stdout);
  expect(repeat).toBe(`${LAB} --node-kind fake -- diagnose --spec ticket --all`);
  for (const { exitCode, stdout } of [first, await run(repeat)]) {
    expect(exitCode).toBe(1);
    expect(stdout.replace(/\s+/g, ' ')).toContain(ERROR);
  }
});

test("no report of the record has the lab's permissions, and each hint to reproduce has its files", async () => {
  const formats = ['text', 'short', 'json', 'junit', 'markdown', 'html', 'github'];
  await run(`judge bug.ndjson --all ${formats.map((format) => `--report ${format}=${format}.out`).join(' ')}`);
  for (const format of formats) {
    const report = await readFile(join(project.folder, `${format}.out`), 'utf8');
    expect(report, format).toContain(LAB);
    expect(report, format).not.toMatch(/--allow|aisbf-check (diagnose|gate|replay)|reproduce bug.ndjson(?! --config aisbf)/);
  }
  expect(printed('reproduce', first.stdout)).toBe('reproduce bug.ndjson --config aisbf');
});

test('reproduce verifies on the real cluster, with only the permission that the spec needs', async () => {
  const { stdout } = await run('reproduce bug.ndjson --config aisbf --engine native --node-kind fake --json');
  expect(JSON.parse(stdout).verify).toMatch(/aisbf-check gate --spec ticket --allow spends --cluster shop.yaml$/);
});
