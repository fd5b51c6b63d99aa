import { cacheCasesBlockedByRedis } from '../src/diagnose/facts/store-effects.js';
import type { FindingDefinition } from '../src/diagnose/findings/definition.js';
import { someFailureHasData } from '../src/diagnose/findings/match-queries.js';
import { suggestRedisCli } from '../src/diagnose/findings/next-commands.js';
import { factIfDefined, highestWithUnit } from '../src/diagnose/phrases/fact-text.js';

export const cacheLosesKeys = {
  id: 'cache-loses-keys',
  title: 'The shared Redis loses keys before they expire',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Run `redis-cli MONITOR`, and look for DEL, UNLINK and FLUSHDB.',
  detect: {
    component: 'redis',
    codes: ['keys-vanish'],
    explains: ({ view }) => cacheCasesBlockedByRedis(view),
    facts: ({ failures }) => [factIfDefined`${highestWithUnit(failures, 'gone', 'key')} vanished`],
    next: suggestRedisCli('INFO commandstats'),
  },
  variants: {
    evicted: { when: someFailureHasData('cause', 'evicted'), title: 'The shared Redis evicts keys before they expire' },
  },
} as const satisfies FindingDefinition;
