import { dataFlag, dataObject, dataString, failsWith } from '../../../judge/result-queries.js';
import { countText, distinctValues, factIfDefined, joinDistinct, listFromFailures } from '../../phrases/fact-text.js';
import { EXPLAIN_ENABLING, scanKeysCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition, Match } from '../definition.js';

const strayPrefixes = ({ failures }: Match): readonly string[] =>
  distinctValues(failures, (judged) => Object.keys(dataObject(judged, 'prefixes')));

export const prefixSharedWithEnvironment = {
  id: 'prefix-shared-with-environment',
  title: 'Environment {suspect} writes cache entries under our key prefix',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck:
    "Give {suspect} key prefixes of its own (cache.redis_key_prefix and response_cache.redis_key_prefix in its nodes' aisbf.json).",
  outranks: ['provider-unavailable', 'cached-response-outdated'],
  detect: {
    component: 'environment',
    codes: ['writes-into-ours'],
    explains: ({ view, cases }) => [...cases.filter(failsWith('prefixes-overlap')), ...view.cases.filter(failsWith('outdated-answer'))],
    facts({ failures }) {
      const environment = joinDistinct(failures, (judged) => dataString(judged, 'environment') ?? judged.test.part);
      return [
        factIfDefined`an entry written through ${environment} appeared under ${joinDistinct(failures, 'prefix')}, which is our prefix`,
      ];
    },
  },
  variants: {
    'response-cache': {
      title: 'Environment {suspect} shares a response cache with this cluster',
      firstCheck:
        'Compare response_cache in the aisbf.json of both environments, and give {suspect} a SQLite file (sqlite_path) or a MySQL database of its own. Restart its nodes, and then clear our response cache. Key prefixes apply only to Redis.',
      detect: {
        component: 'environment',
        codes: ['shares-response-cache'],
        explains: ({ view }) => view.cases.filter(failsWith('outdated-answer')),
        facts: ({ failures }) => [
          factIfDefined`in 2 of 2 tries, a new prompt got the same completion id through ${joinDistinct(failures, 'environment')} and through ${joinDistinct(failures, 'readers')}`,
          'that response is not in our Redis',
        ],
        next: () =>
          "jq '.response_cache | {backend, sqlite_path, mysql_host, mysql_database}' ~/.aisbf/aisbf.json; # on a node of each environment",
      },
    },
    'provider-state': {
      title: 'Environment {suspect} keeps provider state under our key prefix',
      firstCheck: `Give {suspect} its own cache.redis_key_prefix in its nodes' aisbf.json, and restart them. Then enable the refused providers on each of our nodes (${EXPLAIN_ENABLING}). Do not change any route.`,
      detect: {
        component: 'environment',
        codes: ['state-in-ours'],
        explains: ({ cases }) => cases.filter(failsWith('prefixes-overlap')),
        facts: ({ failures }) => [
          factIfDefined`in 2 of 2 tries, a request made ${joinDistinct(failures, 'environment')} read an otherwise unused key under ${joinDistinct(failures, 'prefix')}`,
          'nodes read cooldowns and disabled providers from such keys',
        ],
        next: ({ view, failures }) => scanKeysCommand(view, `${joinDistinct(failures, 'prefix') ?? ''}*provider*disabled*`),
      },
    },
  },
} as const satisfies FindingDefinition;

export const prefixesOverlap = {
  id: 'prefixes-overlap',
  title: 'Declared key prefixes of this environment and {suspect} overlap',
  severity: 'error',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: 'Check which prefixes the nodes of {suspect} use, then make them differ there and in the cluster file.',
  detect: {
    component: 'environment',
    codes: ['prefixes-overlap'],
    facts: ({ failures }) => [
      factIfDefined`ours is "${joinDistinct(failures, 'ours')}" and theirs is "${joinDistinct(failures, 'theirs')}", so one contains the other`,
    ],
  },
  variants: {
    separated: {
      when: ({ failures }) => failures.every((failure) => dataFlag(failure, 'isSeparated')),
      severity: 'warning',
      firstCheck:
        'No keys from {suspect} were seen under our prefixes, but a separate Redis database or server may be all that isolates it. Give it its own prefixes too, so that one wrong setting cannot mix them.',
    },
  },
} as const satisfies FindingDefinition;

export const responsePrefixMayBeShared = {
  id: 'response-prefix-may-be-shared',
  title: 'Another environment may share the response prefix {prefix}',
  severity: 'warning',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck:
    'To prove it, declare {neighbour} under `neighbours` with a `probe` (`url` of one of its nodes, `identity`, `model`; `aisbf-check explain` shows an example), and run with --allow spends. If its prefix differs, declare its responsePrefix.',
  variants: {
    'has-probe': {
      firstCheck:
        'To prove it, run with --allow spends: the declared probe sends one chat through {neighbour}, which must complete. If its prefix differs, declare its responsePrefix.',
    },
  },
} as const satisfies FindingDefinition;

export const strayKeys = {
  id: 'stray-keys',
  title: 'Redis holds keys under {count} prefixes that no environment declares',
  severity: 'warning',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: 'Find out what wrote these keys: an environment that the cluster file does not declare, or leftovers from an earlier prefix.',
  detect: {
    component: 'redis',
    codes: ['stray-keys'],
    facts({ failures }) {
      const withDefaultPrefix = failures.filter((judged) => dataFlag(judged, 'isDefault'));
      return [
        factIfDefined`keys by prefix: ${joinDistinct(failures, 'prefixes')}`,
        factIfDefined`${joinDistinct(withDefaultPrefix, 'default')} is the default prefix`,
      ];
    },
    next: (match) => scanKeysCommand(match.view, factIfDefined`${strayPrefixes(match)[0]}*` ?? ''),
  },
  values: { count: (match) => countText(strayPrefixes(match)) },
  variants: {
    'one-prefix': {
      when: (match) => strayPrefixes(match).length === 1,
      title: 'Redis holds keys under 1 prefix that no environment declares',
    },
  },
} as const satisfies FindingDefinition;

export const tenantsShareResponses = {
  id: 'tenants-share-responses',
  title: 'User {users} gets cached responses of another route named {quotedSuspects}',
  severity: 'critical',
  layer: 'cache',
  symptom: 'stale-or-cross-environment-cache',
  fix: 'infrastructure',
  firstCheck: 'Give one of the two rotations or autoselects another id: the response cache stores responses by bare id, without a tenant.',
  detect: {
    component: 'route',
    codes: ['anothers-answer'], // A user got the response to another user's chat.
    where: ({ test }) => test.part === 'tenants',
    facts: ({ failures }) =>
      failures.map(
        (judged) =>
          factIfDefined`${dataString(judged, 'username')} has a ${dataString(judged, 'kind')} ${dataString(judged, 'id')}, and got the response to another user's chat on route ${judged.test.route}`,
      ),
  },
  values: { users: listFromFailures('username') },
} as const satisfies FindingDefinition;
