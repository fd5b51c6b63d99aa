import { seededRandom } from '../../packages/lab/src/topology/seeded-random.js';
import { type Effect, type Failure, isOfProvider, type Pattern, protocolOf, type Site, type Which } from './failure.js';

type NonEmpty<T> = readonly [T, ...T[]];

const COMMON_PATTERNS: NonEmpty<Pattern> = ['always', 'some', 'every-nth', 'outages', 'stopped', 'slow'];
const STORE_PATTERNS: NonEmpty<Pattern> = [...COMMON_PATTERNS, 'pauses', 'by-kind'];
const SERVER_PATTERNS: NonEmpty<Pattern> = [...STORE_PATTERNS, 'slow-to-connect', 'by-size', 'by-load', 'by-rate', 'by-worker'];

/** Nodes keep their connections to Redis. A run sends a provider few chats, all of them small, and never leaves a node idle. */
const PATTERNS: Readonly<Record<Site, NonEmpty<Pattern>>> = {
  node: SERVER_PATTERNS,
  balancer: [...SERVER_PATTERNS, 'after-idling'],
  mysql: [...STORE_PATTERNS, 'slow-to-connect'],
  redis: STORE_PATTERNS,
  provider: COMMON_PATTERNS,
  'balancer-node': [...STORE_PATTERNS, 'after-idling'],
  'node-mysql': STORE_PATTERNS,
  'node-redis': STORE_PATTERNS,
  'node-provider': COMMON_PATTERNS,
};

const COMPONENTS = ['node', 'balancer', 'mysql', 'redis', 'provider', 'link'] as const;
const LINKS: NonEmpty<Site> = ['balancer-node', 'node-mysql', 'node-redis', 'node-provider'];

function effectsOf(pattern: Pattern): NonEmpty<Effect> {
  if (pattern === 'slow' || pattern === 'slow-to-connect' || pattern === 'pauses') return ['delay'];
  return pattern === 'always' || pattern === 'stopped' ? ['error', 'error', 'reset', 'reset', 'hang'] : ['error', 'reset'];
}

function requestsOf(site: Site, pattern: Pattern): NonEmpty<Which> {
  const kinds: NonEmpty<Which> = protocolOf(site) === 'http' ? ['reads', 'writes', 'users'] : ['reads', 'writes'];
  if (pattern === 'by-kind') return kinds;
  return (pattern === 'some' || pattern === 'slow') && !isOfProvider(site) ? ['all', 'all', 'all', ...kinds] : ['all'];
}

/** Generates random failures to test the diagnosis with. The same seed gives the same sequence. Each of the 6 kinds of component is equally likely. */
export function drawFailures(seed: number, count: number): readonly Failure[] {
  const random = seededRandom(seed);
  const oneOf = <T>(all: NonEmpty<T>): T => all[Math.floor(random() * all.length)] ?? all[0];
  return Array.from({ length: count }, (_, nth): Failure => {
    const failureSeed = Math.floor(random() * 2 ** 31);
    const [node, provider] = [oneOf(['aisbf-1', 'aisbf-2', 'aisbf-3']), oneOf(['alpha', 'beta', 'gamma'])];
    const component = oneOf(COMPONENTS);
    const site = component === 'link' ? oneOf(LINKS) : component;
    const pattern = oneOf(PATTERNS[site]);
    const [which, effect] = [oneOf(requestsOf(site, pattern)), oneOf(effectsOf(pattern))];
    const status = oneOf(pattern === 'by-rate' ? [429, 503] : [500, 502, 503]);
    const name = [String(nth + 1).padStart(3, '0'), site, pattern, which, effect].join('_');
    const strength = Math.round(100 * random()) / 100;
    return { name, site, node, provider, pattern, strength, which, effect, status, seed: failureSeed };
  });
}
