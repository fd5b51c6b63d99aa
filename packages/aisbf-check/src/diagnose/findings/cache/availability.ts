import {
  casesOfCheck,
  dataFieldIs,
  dataObject,
  hasErrorClass,
  isChat,
  isOfCheck,
  numberAtKey,
  probedNodesOf,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isBlockedByOtherFailure } from '../../facts/consequences.js';
import { providerControlsOf } from '../../facts/controls.js';
import { timedOut } from '../../facts/node-states.js';
import { casesDelayedByStore, casesDelayedOrBlockedByStore } from '../../facts/store-delays.js';
import { cacheCasesBlockedByRedis, unresponsiveStoreOf } from '../../facts/store-effects.js';
import { isAccessError, isRedisClusterError, storeErrorMatches } from '../../facts/store-errors.js';
import { factIf, factIfDefined, highestInSeconds, highestWithUnit, joinDistinct } from '../../phrases/fact-text.js';
import { storeErrors, storeMessages } from '../../phrases/store-text.js';
import type { FindingDefinition, Wording } from '../definition.js';
import { suggestRedisCli } from '../next-commands.js';
import { hasRedisFailurePattern, isCacheMiss, isRedisHealth } from './redis-cases.js';

const UNREACHABLE_CAUSES: Wording['likely'] = [
  { cause: 'Redis is down, or drops connections', check: "check whether `redis-cli PING` fails on a node's machine too" },
  {
    cause: 'redis.url is wrong, or a firewall or tunnel fails for this machine only',
    check: "check whether `redis-cli PING` succeeds on a node's machine",
  },
];

const needsRedis = ({ responses }: RunView, { result }: JudgedCase): boolean =>
  result.evidence.some((requestKey) => {
    const request = responses.get(requestKey)?.question;
    return request?.kind === 'http' && request.needsCache === true;
  });

function isLateEverywhere(view: RunView): boolean {
  const late = casesDelayedByStore(view);
  const countDistinct = (kind: 'node' | 'provider'): number => new Set(late.flatMap(({ factors }) => factors[kind] ?? [])).size;
  return countDistinct('provider') > 1 && countDistinct('node') === probedNodesOf(view).length;
}

const hasUnansweredControl = (view: RunView): boolean =>
  providerControlsOf(view).some(({ outcome }) => typeof outcome === 'object' && outcome.code === 'no-answer');

/** The run sends no further chats once those have stalled that were to precede the declared ones. */
const haveChatsStalled = (view: RunView): boolean =>
  view.cases.some((judged) => isChat(judged) && dataFieldIs(judged, 'because', 'waited-too-long'));

function waitingNodesFact(view: RunView): string | undefined {
  const late = casesDelayedByStore(view);
  const hasStalled = haveChatsStalled(view);
  return factIf(
    late.length > 0 || hasStalled,
    `${late.some(isChat) || hasStalled ? 'chats' : 'model listings'} are slow or time out, as happens when nodes wait for Redis`,
  );
}

function stalledChatsFact(failures: readonly JudgedCase[]): string | undefined {
  // In the result's data, `chatsMs.met` is the duration of chats during a stall, and `chatsMs.others` is the duration of other chats.
  const stalledChatsMs = (judged: JudgedCase) => numberAtKey(dataObject(judged, 'chatsMs'), 'met');
  const otherChatsMs = (judged: JudgedCase) => numberAtKey(dataObject(judged, 'chatsMs'), 'others');
  const stalled = failures.filter((judged) => stalledChatsMs(judged) > 0);
  return factIfDefined`chats that hit a stall took ${joinDistinct(stalled, stalledChatsMs)} ms, others ${joinDistinct(stalled, otherChatsMs)} ms`;
}

export const cacheUnreachable = {
  id: 'cache-unreachable',
  title: 'The shared Redis is unreachable',
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  adviceFits: [],
  firstCheck: "Check whether Redis is running and accepts connections from the nodes' machines and from here.",
  detect: {
    component: 'redis',
    where: (judged) => unresponsiveStoreOf(judged) === 'redis' && isOfCheck(judged, 'redis-health', 'shared-cache', 'prefix-isolation'),
    explains: ({ view }) => [
      // Without Redis, its clock cannot be read and the cache cannot be tested, and requests to the nodes are late or get no response.
      ...casesOfCheck(view, 'clock-skew').filter(({ test }) => test.part === 'redis'),
      ...cacheCasesBlockedByRedis(view).filter(isBlockedByOtherFailure),
      ...casesDelayedOrBlockedByStore(view),
    ],
    facts: ({ view, failures }) => [factIfDefined`Redis probes failed: ${storeErrors(failures)}`, waitingNodesFact(view)],
    next: suggestRedisCli('PING'),
  },
  variants: {
    intermittent: {
      title: 'The shared Redis is intermittently unreachable from here',
      likely: UNREACHABLE_CAUSES,
      firstCheck: 'Read the Redis log: is it restarting, running out of connections (maxclients), or closing them?',
      detect: {
        component: 'redis',
        codes: ['connection-lost'],
        where: isRedisHealth,
        explains: ({ view, cases }) => [
          ...cases.filter((judged) => isCacheMiss(judged) || (timedOut(judged) && needsRedis(view, judged))),
          ...casesDelayedByStore(view),
          ...cacheCasesBlockedByRedis(view),
        ],
        facts: ({ failures }) => [
          factIfDefined`${joinDistinct(failures, 'refused')} of ${joinDistinct(failures, 'tried')} Redis probes lost their connection: ${joinDistinct(failures, 'words')}`,
          'Redis responded between those failures',
        ],
        next: suggestRedisCli('INFO clients'),
      },
    },
    'times-out': {
      when: ({ failures }) => failures.every((judged) => hasErrorClass(judged, 'store-timeout')),
      title: 'The shared Redis times out',
    },
    'from-here': {
      when: ({ view }) => casesDelayedByStore(view).length === 0 && !hasUnansweredControl(view) && !haveChatsStalled(view),
      title: 'The shared Redis is unreachable from here',
      likely: UNREACHABLE_CAUSES,
    },
    'rejects-commands': {
      when: ({ failures }) => failures.some((judged) => hasErrorClass(judged, 'store-unready')),
      title: 'The shared Redis rejects commands',
    },
    cluster: {
      when: ({ failures }) => failures.some(isRedisClusterError),
      next: suggestRedisCli('CLUSTER INFO'),
      title: 'The shared Redis is a Redis Cluster and rejects commands',
      adviceFits: 'any',
      firstCheck:
        'Run `redis-cli CLUSTER INFO`. AISBF cannot use a Redis Cluster: move the nodes and redis.url to a Redis without cluster mode.',
    },
    'connection-limit': {
      when: ({ failures }) => failures.some((judged) => storeErrorMatches(judged, /max number of clients/)),
      title: 'The shared Redis has reached its connection limit',
      adviceFits: 'any',
      firstCheck: 'See who holds the connections (`CLIENT LIST`), and compare their number with `maxclients`.',
    },
    'in-part': {
      when: ({ view, failures }) =>
        failures.some((judged) => hasErrorClass(judged, 'store-refused')) && hasRedisFailurePattern(view, 'some', 'outages', 'every-nth'),
      title: 'The shared Redis is intermittently unreachable',
    },
    'rejects-everybody': {
      title: 'The shared Redis rejects this run, and probably the nodes too',
      adviceFits: 'any',
      firstCheck:
        "Did Redis get a new password, ACL or TLS? Compare it with both `redis_password` settings in the nodes' aisbf.json, then with redis.url.",
      detect: {
        component: 'redis',
        // Redis rejected the credentials or the TLS settings in redis.url. Late chats everywhere suggest that it rejects the nodes too.
        where: (judged) => isAccessError(judged, 'store-rejected', 'store-tls') && dataFieldIs(judged, 'setting', 'redis.url'),
        when: ({ view }) => isLateEverywhere(view),
        explains: ({ view }) => [...cacheCasesBlockedByRedis(view), ...casesDelayedOrBlockedByStore(view)],
        facts: ({ failures }) => [
          factIfDefined`Redis said: ${storeMessages(failures)}`,
          'chats are slow on every node and with several providers, which suggests that the nodes are waiting for Redis',
        ],
        next: suggestRedisCli('PING'),
      },
    },
  },
} as const satisfies FindingDefinition;

export const cacheRespondsLate = {
  id: 'cache-responds-late',
  title: 'The shared Redis is slow to respond',
  likely: [
    {
      cause: 'Redis is busy (large commands, a slow disk, an overloaded machine)',
      check: 'check whether `redis-cli --latency` shows the delays on its own machine too',
    },
    {
      cause: 'the link to Redis stalls (a tunnel, a proxy, lost packets)',
      check: 'check whether `redis-cli --latency` is fast on the Redis host',
    },
  ],
  severity: 'error',
  layer: 'cache',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'Run `redis-cli --latency-history`, then `SLOWLOG GET`. Look for large commands from other clients, a slow disk, or a busy machine.',
  detect: {
    component: 'redis',
    codes: ['responds-late'],
    where: isRedisHealth,
    explains: ({ view }) => [...casesDelayedByStore(view), ...cacheCasesBlockedByRedis(view)],
    facts: ({ failures }) => [
      factIfDefined`${joinDistinct(failures, 'late')} of ${highestWithUnit(failures, 'replies', 'reply')} were slow over ${highestInSeconds(failures, 'forMs', 1)} s; the slowest took ${joinDistinct(failures, 'longestMs')} ms`,
      factIfDefined`meanwhile, the nodes and MySQL responded within ${joinDistinct(failures, 'othersMs')} ms`,
      stalledChatsFact(failures),
    ],
    next: suggestRedisCli('--latency-history -i 5'),
  },
} as const satisfies FindingDefinition;
