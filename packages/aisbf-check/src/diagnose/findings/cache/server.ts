import {
  casesOf,
  count,
  dataIs,
  failedWith,
  failsWith,
  hasErrorClass,
  isChat,
  isOfCheck,
  map,
  nodesOf,
  numberIn,
  text,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { PatternName } from '../../../model/pattern-name.js';
import { fact, factIf, inSeconds, listed, quantity } from '../../describe/fact-text.js';
import { storeErrors, storeMessages } from '../../describe/store-text.js';
import { isBlocked } from '../../facts/consequences.js';
import { lateForStore, silentStore, untestedCache, waitingForStore } from '../../facts/look-ups.js';
import { timedOut } from '../../facts/node-states.js';
import { patternAt } from '../../facts/shown-patterns.js';
import { isAccessError, isRedisClusterError, storeSaid } from '../../facts/store-errors.js';
import type { FindingDefinition, Match, Wording } from '../definition.js';
import { someFailureHas } from '../match-queries.js';
import { runRedisCli } from '../next-commands.js';

const UNREACHABLE_CAUSES: Wording['likely'] = [
  { cause: 'Redis is down, or drops connections', check: "`redis-cli PING` fails on a node's machine too" },
  {
    cause: 'redis.url is wrong, or a firewall or tunnel fails for this machine only',
    check: "`redis-cli PING` succeeds on a node's machine",
  },
];

const isRedisHealth = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'redis-health');

const isCacheMiss = (testCase: JudgedCase): boolean => failedWith(testCase, 'key-nowhere', 'not-served-from-cache');

/** Keys vanish too, because a full Redis evicts what it can, and a new replica drops its keys. */
const effectsOfRefusedWrites = ({ view, cases }: Match): readonly JudgedCase[] => [
  ...cases.filter((testCase) => isCacheMiss(testCase) || failedWith(testCase, 'keys-vanish')),
  ...untestedCache(view),
];

function redisFailsIn(view: RunView, ...patterns: readonly PatternName[]): boolean {
  const pattern = patternAt(view, 'store', 'redis');
  return pattern !== undefined && patterns.includes(pattern);
}

const needsRedis = ({ seen }: RunView, { verdict }: JudgedCase): boolean =>
  verdict.evidence.some((key) => {
    const request = seen.get(key)?.question;
    return request?.kind === 'http' && request.needsCache === true;
  });

/** True if requests are late on every node and over several providers. */
function isLateEverywhere(view: RunView): boolean {
  const late = lateForStore(view);
  const levelCount = (factor: 'node' | 'provider'): number => new Set(late.flatMap(({ factors }) => factors[factor] ?? [])).size;
  return levelCount('provider') > 1 && levelCount('node') === nodesOf(view).length;
}

function waitingNodesFact(view: RunView): string | undefined {
  const late = lateForStore(view);
  return factIf(late.length > 0, `${late.some(isChat) ? 'chats' : 'listings of models'} are late or unanswered: nodes wait for Redis`);
}

function stalledChatsFact(failures: readonly JudgedCase[]): string | undefined {
  const chatsMs = (group: 'met' | 'others') => (testCase: JudgedCase) => numberIn(map(testCase, 'chatsMs'), group);
  const stalled = failures.filter((testCase) => chatsMs('met')(testCase) > 0);
  return fact`chats that met a stall took ${listed(stalled, chatsMs('met'))} ms, others ${listed(stalled, chatsMs('others'))} ms`;
}

export const cacheUnreachable = {
  id: 'cache-unreachable',
  title: 'The shared Redis is unreachable',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: "Check whether Redis runs and accepts connections from the nodes' machines and from here.",
  detect: {
    component: 'redis',
    where: (testCase) => silentStore(testCase) === 'redis' && isOfCheck(testCase, 'redis-health', 'shared-cache', 'prefix-isolation'),
    explains: ({ view }) => [
      ...casesOf(view, 'clock-skew').filter(({ cell }) => cell.part === 'redis'),
      ...untestedCache(view).filter(isBlocked),
      ...waitingForStore(view),
    ],
    facts: ({ view, failures }) => [fact`probes of Redis failed: ${storeErrors(failures)}`, waitingNodesFact(view)],
    next: runRedisCli('PING'),
  },
  variants: {
    intermittent: {
      title: 'The shared Redis is intermittently unreachable from here',
      likely: UNREACHABLE_CAUSES,
      firstCheck: 'Read the log of Redis: does it restart, run out of connections (maxclients), or close them?',
      detect: {
        component: 'redis',
        codes: ['connection-lost'],
        where: isRedisHealth,
        explains: ({ view, cases }) => [
          ...cases.filter((testCase) => isCacheMiss(testCase) || (timedOut(testCase) && needsRedis(view, testCase))),
          ...lateForStore(view),
          ...untestedCache(view),
        ],
        facts: ({ failures }) => [
          fact`${listed(failures, 'refused')} of ${listed(failures, 'tried')} probes of Redis lost their connection: ${listed(failures, 'words')}`,
          'it responded in between',
        ],
        next: runRedisCli('INFO clients'),
      },
    },
    'times-out': {
      when: ({ failures }) => failures.every((testCase) => hasErrorClass(testCase, 'store-timeout')),
      title: 'The shared Redis times out',
    },
    'from-here': {
      when: ({ view }) => lateForStore(view).length === 0,
      title: 'The shared Redis is unreachable from here',
      likely: UNREACHABLE_CAUSES,
    },
    'rejects-commands': {
      when: ({ failures }) => failures.some((testCase) => hasErrorClass(testCase, 'store-unready')),
      title: 'The shared Redis rejects commands',
    },
    cluster: {
      when: ({ failures }) => failures.some(isRedisClusterError),
      next: runRedisCli('CLUSTER INFO'),
      title: 'The shared Redis is a Redis Cluster and rejects commands',
      firstCheck:
        'Run `redis-cli CLUSTER INFO`. AISBF cannot use a Redis Cluster: move the nodes and redis.url to a Redis without cluster mode.',
    },
    'connection-limit': {
      when: ({ failures }) => failures.some((testCase) => storeSaid(testCase, /max number of clients/)),
      title: 'The shared Redis accepts no more connections',
      firstCheck: 'See who holds the connections (`CLIENT LIST`), and compare their number with `maxclients`.',
    },
    'in-part': {
      when: ({ view, failures }) =>
        failures.some((testCase) => hasErrorClass(testCase, 'store-refused')) && redisFailsIn(view, 'some', 'outages', 'every-nth'),
      title: 'The shared Redis is intermittently unreachable',
    },
    'rejects-everybody': {
      title: 'The shared Redis rejects this run, and probably the nodes too',
      firstCheck:
        "Did Redis get a new password, ACL or TLS? Compare it with both `redis_password` settings in the nodes' aisbf.json, then with redis.url.",
      detect: {
        component: 'redis',
        where: (testCase) => isAccessError(testCase, 'store-rejected', 'store-tls') && dataIs(testCase, 'setting', 'redis.url'),
        when: ({ view }) => isLateEverywhere(view),
        explains: ({ view }) => [...untestedCache(view), ...waitingForStore(view)],
        facts: ({ failures }) => [
          fact`Redis said: ${storeMessages(failures)}`,
          'chats are late on every node and over several providers, as when nodes wait for Redis',
        ],
        next: runRedisCli('PING'),
      },
    },
  },
} as const satisfies FindingDefinition;

export const cacheRefusesWrites = {
  id: 'cache-refuses-writes',
  title: 'The shared Redis refuses writes',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Run `redis-cli INFO`: role, used_memory against maxmemory, and the state of the last save.',
  detect: {
    component: 'redis',
    codes: ['writes-refused'],
    explains: effectsOfRefusedWrites,
    facts({ failures }) {
      const refusing = failures.filter((testCase) => count(testCase, 'refused') > 0);
      return [
        fact`Redis said: ${listed(failures, 'words')}`,
        fact`${listed(refusing, 'refused')} of ${quantity(refusing, 'tried', 'write')} of this run were refused`,
      ];
    },
    next: runRedisCli('INFO'),
  },
  variants: {
    full: {
      when: someFailureHas('cause', 'full'),
      next: runRedisCli('INFO memory'),
      title: 'The shared Redis is full and refuses writes',
      firstCheck: 'Run `redis-cli INFO memory`: used_memory has reached maxmemory, and maxmemory_policy is noeviction.',
    },
    'read-only': {
      when: someFailureHas('cause', 'read-only'),
      next: runRedisCli('INFO replication'),
      title: 'The shared Redis is a read-only replica',
      firstCheck: 'Run `redis-cli INFO replication`: which server is the primary now, and do the nodes write to that one?',
    },
    'cannot-save': {
      when: someFailureHas('cause', 'cannot-save'),
      next: runRedisCli('INFO persistence'),
      title: 'The shared Redis refuses writes because it cannot save to disk',
      firstCheck: 'Run `redis-cli INFO persistence`, and check space and permissions of the folder of its dump file.',
    },
    cluster: {
      when: someFailureHas('cause', 'cluster'),
      next: runRedisCli('CLUSTER INFO'),
      title: 'The shared Redis is a Redis Cluster, which AISBF cannot use',
      firstCheck:
        'Run `redis-cli CLUSTER INFO`. AISBF needs one server that holds all keys: move the nodes and redis.url to a Redis without cluster mode.',
    },
    'in-part': {
      when: ({ view, failures }) =>
        failures.some((testCase) => dataIs(testCase, 'cause', 'unknown')) &&
        redisFailsIn(view, 'some', 'outages', 'every-nth', 'stopped', 'always'),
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
    where: (testCase) => text(testCase, 'words')?.includes('NOREPLICAS') === true,
    explains: effectsOfRefusedWrites,
    facts: ({ failures }) => [fact`Redis said: ${listed(failures, 'words')}`],
    next: runRedisCli('INFO replication'),
  },
} as const satisfies FindingDefinition;

export const cacheLosesKeys = {
  id: 'cache-loses-keys',
  title: 'The shared Redis loses keys before they expire',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Find who deletes them: run `redis-cli MONITOR` for some seconds, and look for DEL, UNLINK and FLUSHDB.',
  detect: {
    component: 'redis',
    codes: ['keys-vanish'],
    explains({ view, failures, cases }) {
      const hasRestarted = failures.some((testCase) => dataIs(testCase, 'cause', 'restarted'));
      return [
        ...cases.filter(isCacheMiss),
        ...untestedCache(view),
        ...(hasRestarted ? casesOf(view, 'redis-health').filter(failsWith('connection-lost')) : []),
      ];
    },
    facts: ({ failures }) => [
      fact`${quantity(failures, 'gone', 'key')} vanished within ${inSeconds(failures, 'forMs', 1)} s, the first ${inSeconds(failures, 'firstAfterMs', 1)} s after it was written`,
    ],
    next: runRedisCli('INFO commandstats'),
  },
  variants: {
    emptied: {
      when: someFailureHas('cause', 'emptied'),
      next: runRedisCli('CLIENT LIST'),
      title: 'The shared Redis loses keys while a client sends FLUSHDB or FLUSHALL',
      likely: [
        {
          cause: 'that client flushes the database of the nodes',
          check: '`CLIENT LIST` shows a flush command with the database number of redis.url',
        },
        {
          cause: 'it flushes another database, and something else deletes the keys',
          check: '`MONITOR` shows DEL or UNLINK for these keys',
        },
      ],
      firstCheck: 'Run `redis-cli CLIENT LIST`: it names the address, database number and last command of every client.',
    },
    evicted: {
      when: someFailureHas('cause', 'evicted'),
      next: runRedisCli('INFO memory'),
      title: 'The shared Redis evicts keys before they expire',
      firstCheck: 'Run `redis-cli INFO memory`: compare used_memory with maxmemory, and find whose keys fill it.',
    },
    restarted: {
      when: someFailureHas('cause', 'restarted'),
      next: runRedisCli('INFO server'),
      title: 'The shared Redis restarts and loses its keys',
      firstCheck: 'Read the log of Redis: why did it restart, and is persistence on?',
    },
  },
} as const satisfies FindingDefinition;

export const cacheRespondsLate = {
  id: 'cache-responds-late',
  title: 'The shared Redis responds late',
  likely: [
    {
      cause: 'Redis is busy: large commands, a slow disk, an overloaded machine',
      check: '`redis-cli --latency` shows the delays on its own machine too',
    },
    { cause: 'the link to Redis stalls: a tunnel, a proxy, lost packets', check: '`redis-cli --latency` is fast on the machine of Redis' },
  ],
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Run `redis-cli --latency-history`, then `SLOWLOG GET`: large commands of other clients, a slow disk, or a busy machine.',
  detect: {
    component: 'redis',
    codes: ['responds-late'],
    where: isRedisHealth,
    explains: ({ view }) => [...lateForStore(view), ...untestedCache(view)],
    facts: ({ failures }) => [
      fact`${listed(failures, 'late')} of ${quantity(failures, 'replies', 'reply')} were late within ${inSeconds(failures, 'forMs', 1)} s, the slowest took ${listed(failures, 'longestMs')} ms`,
      fact`meanwhile nodes and MySQL responded within ${listed(failures, 'othersMs')} ms`,
      stalledChatsFact(failures),
    ],
    next: runRedisCli('--latency-history -i 5'),
  },
} as const satisfies FindingDefinition;
