import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { cacheLosesKeys } from '../../packages/aisbf-check/testing/example-finding.js';

const read = (name: string): string => readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8');

test.each([
  ['docs/lab-in-tests.md', 'docs/examples/lab/default-lab.test.ts'],
  ['docs/extend.md', 'docs/examples/checks/no-server-banner.ts'],
])('%s shows the current %s', (guide, file) => {
  const shown = [...read(guide).matchAll(/```ts\n([\s\S]*?)```/g)].map(([, code]) => code);
  expect(shown).toContain(read(file));
});

test('the example of a finding definition is a file that the compiler checks', () => {
  const [, shown = ''] = /```ts\n(.*?)```/s.exec(read('docs/internals/finding-definitions.md')) ?? [];
  expect(shown).toContain(cacheLosesKeys.title);
  expect(read('packages/aisbf-check/testing/example-finding.ts')).toContain(shown);
});
