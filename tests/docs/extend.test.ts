import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { cacheLosesKeys } from '../../packages/aisbf-check/testing/example-finding.js';

const read = (name: string): string => readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8');

test('docs/lab-in-tests.md shows parts of the current examples/lab/tests/bot.test.ts, without its switches for the kind of lab', () => {
  const [, shown = ''] = /```ts\n(.*?)\n```/s.exec(read('docs/lab-in-tests.md')) ?? [];
  const example = read('examples/lab/tests/bot.test.ts').replace(/^.*process\.env.*\n/gm, '');
  expect(shown).toContain('lab.inject(');
  for (const part of shown.split('\n\n')) expect(example).toContain(part);
});

const blocksOf = (guide: string): readonly string[] => [...read(guide).matchAll(/```ts\n([\s\S]*?)```/g)].map(([, code = '']) => code);

test('docs/extend.md shows the current docs/examples/checks/no-server-banner.ts', () => {
  expect(blocksOf('docs/extend.md')).toContain(read('docs/examples/checks/no-server-banner.ts'));
});

test('what docs/lab-own-faults.md shows around defineFault({ ends with a part of docs/examples/lab/default-lab.test.ts', () => {
  const shown = blocksOf('docs/lab-own-faults.md').find((code) => code.includes('defineFault({'));
  expect(read('docs/examples/lab/default-lab.test.ts')).toContain(shown?.split('\n\n').at(-1));
});

test('the example of a finding definition is a file that the compiler checks', () => {
  const [, shown = ''] = /```ts\n(.*?)```/s.exec(read('docs/internals/finding-definitions.md')) ?? [];
  expect(shown).toContain(cacheLosesKeys.title);
  expect(read('packages/aisbf-check/testing/example-finding.ts')).toContain(shown);
});
