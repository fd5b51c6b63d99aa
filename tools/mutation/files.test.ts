import { globSync } from 'tinyglobby';
import { expect, test } from 'vitest';
import stryker from './stryker.json' with { type: 'json' };
import vitest from './vitest.config.js';

const alternativesOf = (pattern: string) => (/\{(.*)\}/.exec(pattern)?.[1] ?? '').split(',').map((name) => pattern.replace(/\{.*\}/, name));

// Stryker and Vitest pass over a name that matches nothing, so a renamed file would drop out of the score.
test.each([...stryker.mutate, ...(vitest.test?.include ?? [])].flatMap(alternativesOf))('%s names a file', (pattern) => {
  expect(globSync(pattern)).not.toEqual([]);
});
