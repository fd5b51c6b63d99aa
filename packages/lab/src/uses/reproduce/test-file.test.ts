import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test } from 'vitest';
import { sourceOf } from './source-of.js';
import { writeTest } from './test-file.js';

async function written(source: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeTest(join(folder, 'repro.test.ts'), source);
  return readFile(join(folder, 'repro.test.ts'), 'utf8');
}

// The names lack their first character here, or Vitest would apply them to this file.
test.each(['jest-environment jsdom', 'vitest-environment happy-dom', 'vitest-environment-options {', 'module-tag slow'])(
  'a text with the directive %s keeps its value, and Vitest cannot find it',
  async (directive) => {
    const text = `Why does this fail?\n/** @${directive} */\n// \\@${directive}`;
    const source = await written(`[${sourceOf(text)}, ${JSON.stringify(text)}]`);
    expect(source).not.toContain(`@${directive}`);
    expect([...runInNewContext(source)]).toEqual([text, text]);
  },
);

test('other texts are written as they are', async () => {
  const source = sourceOf('Write to maria@bike-shop.example about @vitest/ui.');
  expect(await written(source)).toBe(source);
});
