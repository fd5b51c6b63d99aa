import { expect, it } from 'vitest';
import { describeFailures } from './describe-failures.js';
import { failurePatternOf } from './failure-pattern.js';
import type { Site } from './series.js';

const NODE = { kind: 'node', id: 'aisbf-2' } as const;

function sentenceFor(site: Site, fails: (index: number) => boolean): string | undefined {
  const samples = Array.from({ length: 61 }, (_, index) => ({
    key: '',
    kinds: [],
    failed: fails(index),
    fromMs: 10 * index,
    toMs: 10 * index + 5,
  }));
  const pattern = failurePatternOf(samples);
  return pattern && describeFailures({ site, samples }, pattern);
}

it.each<readonly [string, Site]>([
  ['to aisbf-2', [NODE]],
  ['to aisbf-2 that need mysql', [NODE, { kind: 'store', id: 'mysql' }]],
  ['to aisbf-2 through the balancer', [{ kind: 'balancer', id: 'balancer' }, NODE]],
])('describes consecutive failures of requests %s', (requests, site) => {
  expect(sentenceFor(site, (index) => index >= 20 && index < 25)).toBe(`some requests ${requests} failed, all in a row`);
});

it('does not say "in a row" if requests succeeded in between', () => {
  expect(sentenceFor([NODE], (index) => index % 30 >= 20 && index % 30 < 25)).toBe('some requests to aisbf-2 failed, in 2 outages');
});
