import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { testWithLab } from 'aisbf-check-lab/vitest';
import { afterAll, expect } from 'vitest';

const north = {
  id: 'north',
  name: 'north',
  type: 'kilo',
  endpoint: 'https://north.invalid/v1',
  api_key_required: true,
  api_key: 'made-up',
  default_max_tokens: 64,
  rate_limit: 0,
  models: [{ name: 'big', max_request_tokens: 1000 }],
};
const config = await mkdtemp(join(tmpdir(), 'ignored-settings-'));
afterAll(() => rm(config, { recursive: true }));
await writeFile(join(config, 'providers.json'), JSON.stringify({ providers: { north } }));

const lines: string[] = [];
const test = testWithLab({ config, nodes: 1, engine: 'native', log: (line) => lines.push(line) });

test.for(['first', 'second'])('before the %s test, testWithLab has named the settings that fake nodes ignore once', (_turn, { lab }) => {
  expect(lab.nodeKind).toBe('fake');
  expect(lines.filter((line) => line.startsWith('Fake nodes'))).toEqual([
    expect.stringMatching(/^Fake nodes do not apply default_max_tokens, max_request_tokens as AISBF does\. Please .*nodeKind: 'real'\.$/),
  ]);
});
