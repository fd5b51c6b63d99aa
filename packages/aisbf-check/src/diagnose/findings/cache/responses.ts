import {
  casesOfCheck,
  dataFlag,
  dataObject,
  dataString,
  failedWith,
  failsWith,
  hasDataField,
  isPassedCase,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isCacheRead, isFailedOrBlocked } from '../../facts/case-kinds.js';
import { hasOneNode } from '../../facts/node-of-case.js';
import { isRedisLosingKeys } from '../../facts/store-errors.js';
import { nodeSuspect, settingSuspect } from '../../facts/suspects.js';
import { countText, factIfDefined, joinDistinct, listFromFailures, nodeNames, reasonsOf } from '../../phrases/fact-text.js';
import { scanKeysCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedCacheReads } from '../effects.js';
import { faultyNode } from '../match-queries.js';

const RESPONSE_PREFIX_CHECK =
  "Set response_cache.redis_key_prefix in every node's aisbf.json (declared: {expectedPrefix}); the cache prefix is a separate setting.";

const responsePrefixSuspect = settingSuspect('response_cache.redis_key_prefix');

const someNodeWritesCorrectly = (view: RunView): boolean =>
  casesOfCheck(view, 'shared-cache').some((judged) => judged.test.part === 'write' && isPassedCase(judged));

const missedReads = ({ cases }: Match): readonly JudgedCase[] => cases.filter(isCacheRead).filter(isFailedOrBlocked);

/** True if one test case found a node's cache entry under the same prefix under which the other test case found undeclared (stray) keys. */
function foundSamePrefix(writeCase: JudgedCase, strayKeysCase: JudgedCase): boolean {
  const entryPrefix = dataString(writeCase, 'foundUnder');
  const overlapsEntryPrefix = (prefix: string): boolean =>
    entryPrefix !== undefined && (prefix.startsWith(entryPrefix) || entryPrefix.startsWith(prefix));
  const bothFoundDefaultPrefix = dataFlag(writeCase, 'isDefault') && dataFlag(strayKeysCase, 'isDefault');
  return bothFoundDefaultPrefix || Object.keys(dataObject(strayKeysCase, 'prefixes')).some(overlapsEntryPrefix);
}

/** A node that writes under another prefix also causes undeclared keys in Redis, and cache misses. */
function effectsOfOtherPrefix(match: Match): readonly JudgedCase[] {
  const strayKeyCases = match.view.cases.filter((judged) => judged.test.part === 'strays');
  const causedByWrites = strayKeyCases.filter((strayKeysCase) =>
    match.failures.some((writeCase) => foundSamePrefix(writeCase, strayKeysCase)),
  );
  return [...causedByWrites, ...missedReads(match)];
}

function lifetimeFacts({ failures }: Match): readonly (string | undefined)[] {
  const tooLong = failures.filter(failsWith('ttl-too-long'));
  const endless = failures.filter(failsWith('ttl-missing'));
  return [
    factIfDefined`entries expire after ${joinDistinct(tooLong, 'ttl')} s; redis.maxTtlSeconds allows ${joinDistinct(tooLong, 'max')} s`,
    factIfDefined`entries never expire; redis.maxTtlSeconds allows ${joinDistinct(endless, 'max')} s`,
  ];
}

export const noNodeUsesTheCache = {
  id: 'no-node-uses-the-cache',
  title: 'No node writes its response cache to the declared Redis',
  severity: 'warning',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck:
    "Check that response_cache.backend is redis in the nodes' aisbf.json; its default is memory. Then compare the Redis host, port, password and database number there with redis.url. If the cache is off or in memory on purpose, set redis.responseCache: false; if it is in MySQL, mysql.responseCache: true.",
  detect: {
    component: 'cluster',
    codes: ['key-nowhere'],
    when: ({ view, cases, nodes }) =>
      nodes.length > 1 && !isRedisLosingKeys(view) && !cases.some(failsWith('key-elsewhere')) && !someNodeWritesCorrectly(view),
    explains: missedReads,
    facts: ({ nodes }) => [factIfDefined`entries written through ${countText(nodes, 'node')} are not in the declared Redis`],
  },
  variants: {
    declared: {
      when: ({ view }) => view.ctx.cluster.redis?.responseCache === true,
      severity: 'error',
      firstCheck:
        "Check that response_cache.backend is redis in the nodes' aisbf.json. Then compare the host, port, password and database number of redis.url with the backend in a node's startup log.",
    },
  },
} as const satisfies FindingDefinition;

export const nodeUsesAnotherCache = {
  id: 'node-uses-another-cache',
  title: '{suspect} does not use the shared response cache',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: "Compare redis_key_prefix in the response_cache and cache sections of {suspect}'s aisbf.json with another node's.",
  detect: {
    component: 'node',
    codes: ['key-elsewhere', 'key-nowhere'],
    where: (judged, view) => failedWith(judged, 'key-elsewhere') || !isRedisLosingKeys(view),
    explains: (match) => [...effectsOfOtherPrefix(match), ...affectedCacheReads(match)],
    facts: ({ failures }) => [
      factIfDefined`an entry written through ${nodeNames(failures)} is stored under ${joinDistinct(failures, 'foundUnder')}; the declared prefix is ${joinDistinct(failures, 'expectedPrefix')}` ??
        factIfDefined`the entry for a chat through ${nodeNames(failures)} is not in the declared Redis under the expected key`,
    ],
  },
  variants: {
    'no-entry': {
      when: ({ failures }) => failures.every(failsWith('key-nowhere')),
      title: 'Chats through {suspect} do not leave the expected cache entry',
      firstCheck:
        "Compare the response_cache and cache sections of {suspect}'s aisbf.json with another node's, and check its startup log for a fallback to memory.",
      likely: [
        { cause: '{suspect} caches in memory, or not at all', check: 'look for the backend, or a fallback to memory, in its startup log' },
        {
          cause: '{suspect} uses another Redis server or database number',
          check: "compare response_cache in its aisbf.json with another node's",
        },
        {
          cause: 'a proxy in front of {suspect} changes chats, and so their cache keys',
          check: 'check whether `redis-cli MONITOR` shows a write during a chat through it',
        },
      ],
    },
    // With only 1 node, the run cannot tell a faulty node from a wrong prefix setting.
    'only-node': { when: ({ view }) => hasOneNode(view), attribution: 'aliased', rivals: () => [[responsePrefixSuspect]] },
    'unreadable-entries': {
      title: '{suspect} and the other nodes do not share cached responses',
      firstCheck:
        "Compare an entry that {suspect} wrote with another node's (`GET`): a release or a proxy may change its format. Then check whether {suspect} reads from a replica.",
      detect: {
        component: 'redis',
        codes: ['not-served-from-cache'],
        where: (judged, view) => hasDataField(judged, 'faultyNode') && !isRedisLosingKeys(view),
        suspects: faultyNode,
        facts: ({ failures }) => [...reasonsOf(failures), joinDistinct(failures, 'otherPairs')],
      },
    },
    'provider-state': {
      title: '{suspect} stores provider state under a different key prefix',
      severity: 'warning',
      firstCheck:
        "Compare `cache.redis_key_prefix` in the aisbf.json of {suspect} with the other nodes': it does not see their cooldowns or the providers that they disable.",
      detect: {
        component: 'redis',
        codes: ['stray-keys'],
        where: (judged) => hasDataField(judged, 'faultyNode'),
        suspects: faultyNode,
        facts: ({ failures }) => [
          factIfDefined`in 2 of 2 tries, a request made ${joinDistinct(failures, 'faultyNode')} read an otherwise unused key under ${joinDistinct(failures, 'prefix')}`,
          reasonsOf(failures).join(', '),
        ],
        next: ({ view, failures }) => scanKeysCommand(view, factIfDefined`${joinDistinct(failures, 'prefix')}*` ?? ''),
      },
    },
  },
} as const satisfies FindingDefinition;

export const responseCacheNotInMysql = {
  id: 'response-cache-not-in-mysql',
  title: {
    one: '{suspect} caches responses in Redis instead of MySQL',
    several: '{suspects} cache responses in Redis instead of MySQL',
    all: 'Every node caches responses in Redis instead of MySQL',
  },
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: "Compare response_cache.backend in the node's aisbf.json with mysql.responseCache: true in the cluster file.",
  detect: {
    component: 'node',
    codes: ['cached-in-redis'],
    facts: ({ failures }) => [factIfDefined`entries written through ${nodeNames(failures)} are in the declared Redis`],
  },
} as const satisfies FindingDefinition;

export const responsePrefixDiffersFromFile = {
  id: 'response-prefix-differs-from-file',
  title: 'Every node writes the response cache under an undeclared key prefix',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: RESPONSE_PREFIX_CHECK,
  detect: {
    component: 'cluster',
    codes: ['key-elsewhere'],
    where: (judged) => !dataFlag(judged, 'isDefault'),
    splitBy: (judged) => dataString(judged, 'foundUnder'),
    when: ({ view, nodes }) => nodes.length > 1 && !someNodeWritesCorrectly(view),
    suspects: () => [responsePrefixSuspect],
    explains: effectsOfOtherPrefix,
    facts: ({ failures }) => [
      factIfDefined`entries written through ${nodeNames(failures)} are stored under ${joinDistinct(failures, 'foundUnder')}; the declared prefix is ${joinDistinct(failures, 'expectedPrefix')}`,
    ],
  },
  values: { expectedPrefix: listFromFailures('expectedPrefix') },
} as const satisfies FindingDefinition;

export const responsePrefixIsDefault = {
  id: 'response-prefix-is-default',
  title: 'Every node writes the response cache under the default key prefix',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: RESPONSE_PREFIX_CHECK,
  outranks: ['node-uses-another-cache'],
  detect: {
    component: 'cluster',
    codes: ['key-elsewhere'],
    where: (judged) => dataFlag(judged, 'isDefault'),
    when: ({ view }) => !someNodeWritesCorrectly(view),
    suspects: () => [responsePrefixSuspect],
    explains: effectsOfOtherPrefix,
    facts: ({ failures }) => [
      factIfDefined`entries written through ${nodeNames(failures)} are stored under ${joinDistinct(failures, 'foundUnder')}, the default; the declared prefix is ${joinDistinct(failures, 'expectedPrefix')}`,
      'every other environment that keeps the default prefix shares these entries',
    ],
  },
  values: { expectedPrefix: listFromFailures('expectedPrefix') },
  variants: {
    'only-node': { when: ({ view }) => hasOneNode(view), attribution: 'aliased', rivals: ({ nodes }) => [nodes.map(nodeSuspect)] },
  },
} as const satisfies FindingDefinition;

export const cacheTtlTooLong = {
  id: 'cache-ttl-too-long',
  title: 'Response-cache entries live too long on every node',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: "Compare response_cache.ttl in the nodes' aisbf.json with redis.maxTtlSeconds in the cluster file.",
  detect: {
    component: 'cluster',
    codes: ['ttl-too-long', 'ttl-missing'],
    when: ({ view }) => !someNodeWritesCorrectly(view),
    suspects: () => [settingSuspect('response_cache.ttl')],
    facts: lifetimeFacts,
  },
} as const satisfies FindingDefinition;

export const nodeCacheTtlDiffers = {
  id: 'node-cache-ttl-differs',
  title: '{suspect}: response-cache entries outlive those of other nodes',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: "Compare response_cache.ttl in {suspect}'s aisbf.json with another node's.",
  detect: {
    component: 'node',
    codes: ['ttl-too-long', 'ttl-missing'],
    when: ({ view }) => someNodeWritesCorrectly(view),
    facts: lifetimeFacts,
  },
  variants: {
    shorter: {
      title: '{suspect}: response-cache entries expire before those of other nodes',
      severity: 'warning',
      detect: {
        component: 'node',
        codes: ['ttl-too-short'],
        facts: ({ failures }) => [
          factIfDefined`entries written through ${nodeNames(failures)} expire after ${joinDistinct(failures, 'ttl')} s; on other nodes, after ${joinDistinct(failures, 'usual')} s`,
        ],
      },
    },
  },
} as const satisfies FindingDefinition;
