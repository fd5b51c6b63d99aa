import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (name: string): string => readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8');

test('the page of startLab shows the current example', () => {
  const [, shown] = /```ts\n([\s\S]*?)```/.exec(read('docs/start-lab.md')) ?? [];
  expect(shown).toBe(read('examples/lab/tests/client.test.ts'));
});
