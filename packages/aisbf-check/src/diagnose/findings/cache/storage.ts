import { casesOfCheck, dataFieldIs, dataNumber, dataString, failedWith, failsWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { cacheCasesBlockedByRedis } from '../../facts/store-effects.js';
import { factIfDefined, highestInSeconds, highestWithUnit, joinDistinct } from '../../phrases/fact-text.js';
import type { FindingDefinition, Match } from '../definition.js';
import { someFailureHasData } from '../match-queries.js';
import { suggestRedisCli } from '../next-commands.js';
import { hasRedisFailurePattern, isCacheMiss } from './redis-cases.js';

const redisErrorFact = (failures: readonly JudgedCase[]): string | undefined =>
  factIfDefined`Redis said: ${joinDistinct(failures, 'words')}`;

/** A Redis that refuses or loses keys may lack the providers' state, although the nodes are set to keep it there. */
const missingProviderState = (view: RunView): readonly JudgedCase[] => view.cases.filter(failsWith('no-provider-state'));

/** Vanished keys are an effect too: a full Redis evicts keys, and a new replica drops its keys. */
const effectsOfRefusedWrites = ({ view, cases }: Match): readonly JudgedCase[] => [
  ...cases.filter((judged) => isCacheMiss(judged) || failedWith(judged, 'keys-vanish')),
  ...missingProviderState(view),
  ...cacheCasesBlockedByRedis(view),
];

export const cacheRefusesWrites = {
  id: 'cache-refuses-writes',
  title: 'The shared Redis refuses writes',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  adviceFits: [],
  firstCheck: 'Run `redis-cli INFO`: role, used_memory against maxmemory, and the state of the last save.',
  detect: {
    component: 'redis',
    codes: ['writes-refused'],
    explains: effectsOfRefusedWrites,
    facts({ failures }) {
      const refusing = failures.filter((judged) => dataNumber(judged, 'refused') > 0);
      return [
        redisErrorFact(failures),
        factIfDefined`${joinDistinct(refusing, 'refused')} of ${highestWithUnit(refusing, 'tried', 'write')} in this run were refused`,
      ];
    },
    next: suggestRedisCli('INFO'),
  },
  variants: {
    full: {
      when: someFailureHasData('cause', 'full'),
      next: suggestRedisCli('INFO memory'),
      title: 'The shared Redis is full and refuses writes',
      adviceFits: 'any',
      firstCheck: 'Run `redis-cli INFO memory`: used_memory has reached maxmemory, and maxmemory_policy is noeviction.',
    },
    'read-only': {
      when: someFailureHasData('cause', 'read-only'),
      next: suggestRedisCli('INFO replication'),
      title: 'The shared Redis is a read-only replica',
      adviceFits: 'any',
      firstCheck: 'Run `redis-cli INFO replication`: which server is the primary now, and do the nodes write to that one?',
    },
    'cannot-save': {
      when: someFailureHasData('cause', 'cannot-save'),
      next: suggestRedisCli('INFO persistence'),
      title: 'The shared Redis refuses writes because it cannot save to disk',
      adviceFits: 'any',
      firstCheck: 'Run `redis-cli INFO persistence`, and check the free space and permissions of its dump folder.',
    },
    cluster: {
      when: someFailureHasData('cause', 'cluster'),
      next: suggestRedisCli('CLUSTER INFO'),
      title: 'The shared Redis is a Redis Cluster, which AISBF cannot use',
      adviceFits: 'any',
      firstCheck:
        'Run `redis-cli CLUSTER INFO`. AISBF needs one server that holds all keys: move the nodes and redis.url to a Redis without cluster mode.',
    },
    'in-part': {
      when: ({ view, failures }) =>
        failures.some((judged) => dataFieldIs(judged, 'cause', 'unknown')) &&
        hasRedisFailurePattern(view, 'some', 'outages', 'every-nth', 'stopped', 'always'),
      title: 'The shared Redis returns errors',
      firstCheck: 'Look for the quoted error in the log of Redis, or of the proxy in front of it.',
    },
  },
} as const satisfies FindingDefinition;

export const cacheLacksReplicas = {
  id: 'cache-lacks-replicas',
  title: 'The shared Redis has too few replicas and refuses writes',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Run `redis-cli INFO replication`: which replica is missing, or lags more than min-replicas-max-lag?',
  outranks: ['cache-refuses-writes'],
  detect: {
    component: 'redis',
    codes: ['writes-refused'],
    where: (judged) => dataString(judged, 'words')?.includes('NOREPLICAS') === true,
    explains: effectsOfRefusedWrites,
    facts: ({ failures }) => [redisErrorFact(failures)],
    next: suggestRedisCli('INFO replication'),
  },
} as const satisfies FindingDefinition;

export const cacheLosesKeys = {
  id: 'cache-loses-keys',
  title: 'The shared Redis loses keys before they expire',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Find out what deletes them: run `redis-cli MONITOR` for a few seconds, and look for DEL, UNLINK and FLUSHDB.',
  detect: {
    component: 'redis',
    codes: ['keys-vanish'],
    explains({ view, failures, cases }) {
      const hasRestarted = failures.some((judged) => dataFieldIs(judged, 'cause', 'restarted'));
      return [
        ...cases.filter(isCacheMiss),
        ...missingProviderState(view),
        ...cacheCasesBlockedByRedis(view),
        ...(hasRestarted ? casesOfCheck(view, 'redis-health').filter(failsWith('connection-lost')) : []),
      ];
    },
    facts({ failures }) {
      const decimals = 1;
      const vanishedKeys = highestWithUnit(failures, 'gone', 'key');
      const watchedSeconds = highestInSeconds(failures, 'forMs', decimals);
      const firstLossSeconds = highestInSeconds(failures, 'firstAfterMs', decimals);
      return [factIfDefined`${vanishedKeys} vanished within ${watchedSeconds} s, the first ${firstLossSeconds} s after it was written`];
    },
    next: suggestRedisCli('INFO commandstats'),
  },
  variants: {
    emptied: {
      when: someFailureHasData('cause', 'emptied'),
      next: suggestRedisCli('CLIENT LIST'),
      title: 'The shared Redis loses keys while a client sends FLUSHDB or FLUSHALL',
      likely: [
        {
          cause: 'that client flushes the database of the nodes',
          check: 'check whether `CLIENT LIST` shows a flush command with the database number of redis.url',
        },
        {
          cause: 'it flushes another database, and something else deletes the keys',
          check: 'check whether `MONITOR` shows DEL or UNLINK for these keys',
        },
      ],
      firstCheck: 'Run `redis-cli CLIENT LIST`: it names the address, database number and last command of every client.',
    },
    evicted: {
      when: someFailureHasData('cause', 'evicted'),
      next: suggestRedisCli('INFO memory'),
      title: 'The shared Redis evicts keys before they expire',
      firstCheck: 'Run `redis-cli INFO memory`: compare used_memory with maxmemory, and find out whose keys fill it.',
    },
    restarted: {
      when: someFailureHasData('cause', 'restarted'),
      next: suggestRedisCli('INFO server'),
      title: 'The shared Redis restarts and loses its keys',
      firstCheck: 'Read the Redis log: why did it restart, and is persistence on?',
    },
  },
} as const satisfies FindingDefinition;
