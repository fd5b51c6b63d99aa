import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { cacheLosesKeys } from '../../packages/aisbf-check/testing/example-finding.js';

const read = (name: string): string => readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8');

test.each(['examples/lab/tests/client.test.ts', 'docs/examples/checks/no-server-banner.ts'])('the guide shows the current %s', (file) => {
  const shown = [...read('docs/extend.md').matchAll(/```ts\n([\s\S]*?)```/g)].map(([, code]) => code);
  expect(shown).toContain(read(file));
});

test('the example of a finding definition is a file that the compiler checks', () => {
  const [, shown = ''] = /```ts\n(.*?)```/s.exec(read('docs/internals/finding-definitions.md')) ?? [];
  expect(shown).toContain(cacheLosesKeys.title);
  expect(read('packages/aisbf-check/testing/example-finding.ts')).toContain(shown);
});
