import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { httpServer } from '../support/servers.js';

const PROGRAM = join(import.meta.dirname, '../../../packages/aisbf-check/bin/aisbf-check.js');

test('a run whose responses exceed the heap ends with 2, and says how to raise the limit', async () => {
  // One character outside Latin-1 makes V8 keep two bytes for each, so half as many responses fill the heap.
  const body = JSON.stringify({ ok: true, text: `${'a b '.repeat(250_000)}…` });
  await using server = await httpServer((_, response) => void response.writeHead(200, { 'content-type': 'application/json' }).end(body));
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-large-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const specs = Array.from({ length: 300 }, (_, index) => ({
    name: `s${index}`,
    request: `GET /${index}`,
    expect: { json: { ok: true } },
  }));
  const cluster = { environment: 'test', contract: 'aisbf-0.99', release: '0.99.87', nodes: [server.url], specs: ['specs.yaml'] };
  writeFileSync(join(cwd, 'specs.yaml'), JSON.stringify(specs));
  writeFileSync(join(cwd, 'aisbf-check.yaml'), JSON.stringify(cluster));
  const args = ['--max-old-space-size=256', PROGRAM, 'gate', '--spec', 'specs.yaml'];
  const { exitCode, all } = await execa(process.execPath, args, { cwd, all: true, reject: false });
  expect(all).toContain('NODE_OPTIONS=--max-old-space-size=4096');
  expect(exitCode).toBe(2);
});
