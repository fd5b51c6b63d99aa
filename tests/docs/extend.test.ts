import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (name: string): string => readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8');

test.each(['examples/lab/tests/client.test.ts', 'docs/examples/checks/no-server-banner.ts'])('the guide shows the current %s', (file) => {
  const shown = [...read('docs/extend.md').matchAll(/```ts\n([\s\S]*?)```/g)].map(([, code]) => code);
  expect(shown).toContain(read(file));
});
