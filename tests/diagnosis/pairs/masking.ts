import { isFaultListed } from '../../../packages/lab/src/faults/define-fault.js';
import type { FaultCase } from '../faults/fault-cases.js';

/** A rule for faults that disable a part of a cluster, so that other faults in that part cannot be observed. */
interface Mask {
  readonly by: readonly string[];
  readonly why: string;
  hides(masked: FaultCase, by: FaultCase): boolean;
}

const nodeOf = ({ fault, place: target }: FaultCase): string | undefined => {
  if (fault.at === 'node') return target;
  return fault.at === 'node/provider' ? target.split('/')[0] : undefined;
};

const providerOf = ({ fault, place: target }: FaultCase): string | undefined => {
  if (fault.at === 'provider') return target;
  return fault.at === 'node/provider' ? target.split('/')[1] : undefined;
};

const sameNode = (a: FaultCase, b: FaultCase): boolean => nodeOf(a) !== undefined && nodeOf(a) === nodeOf(b);
const sameProvider = (a: FaultCase, b: FaultCase): boolean => providerOf(a) !== undefined && providerOf(a) === providerOf(b);

const affectsUsers = ({ fault, place: target }: FaultCase): boolean =>
  ['user', 'identity'].includes(fault.at) || (fault.at === 'route' && target.endsWith('-own'));
const affectsDatabase = ({ fault }: FaultCase): boolean => /database|sqlite|migration|schema|fell-back/.test(fault.id);
const affectsCache = ({ fault }: FaultCase): boolean => /cache|prefix|redis|ttl/.test(fault.id);
const affectsChats = ({ fault }: FaultCase): boolean => ['provider', 'route', 'node/provider'].includes(fault.at);

/** These faults show only in listings and streams that need a global identity. */
const NEED_GLOBAL_IDENTITY: readonly string[] = [
  'node-other-upstream',
  'node-other-weights',
  'node-other-version',
  'balancer-buffers-streams',
];
/** These faults show only with two concurrent identities. */
const NEED_TWO_IDENTITIES: readonly string[] = ['node-mixes-answers'];

/** These faults of the shared Redis are enough to make cache entries missing or late. */
const REDIS_FAULTS: readonly string[] = [
  'redis-down',
  'redis-hangs',
  'redis-full',
  'redis-read-only',
  'redis-cannot-save',
  'redis-emptied',
  'redis-evicts',
  'redis-stalls',
];

/** The rules say which fault hides which, and why. Every fault that no rule covers must be found. */
const masks: readonly Mask[] = [
  {
    by: [
      'node-down',
      'node-hangs',
      'node-errors',
      'node-slow',
      'node-flaps',
      'node-rate-limits',
      'node-auth-off',
      'node-drops-authorization',
      'node-rejects-posts',
    ],
    why: 'that node gives no further evidence',
    hides: sameNode,
  },
  { by: ['nothing-answers', 'firewall-rejects-everyone'], why: 'no node gives any evidence', hides: () => true },
  {
    by: ['balancer-rejects-everyone'],
    why: 'nothing comes through the balancer',
    hides: ({ fault }) => fault.id.startsWith('balancer-'),
  },
  {
    by: ['mysql-down', 'mysql-hangs', 'all-nodes-fell-back', 'schema-visible-twice'],
    why: 'no node knows a user or uses the database',
    hides: (masked) =>
      affectsUsers(masked) || affectsDatabase(masked) || affectsChats(masked) || NEED_TWO_IDENTITIES.includes(masked.fault.id),
  },
  {
    by: ['provider-down', 'provider-rate-limits', 'provider-garbles', 'provider-slow', 'provider-down-covered'],
    why: 'no more requests are sent to that provider',
    hides: (masked, by) => sameProvider(masked, by) || masked.fault.at === 'route',
  },
  {
    by: ['route-missing'],
    why: 'no direct route probes that provider, so its rotations are skipped',
    hides: (masked, by) => by.place === `direct-${providerOf(masked)}`,
  },
  { by: ['node-on-sqlite', 'node-fell-back-to-sqlite', 'node-on-other-database'], why: 'that node knows no user', hides: sameNode },
  {
    by: ['wrong-route-prefix'],
    why: 'no global identity is left to probe with',
    hides: (masked, by) => by.place === 'ops' && (affectsCache(masked) || NEED_GLOBAL_IDENTITY.includes(masked.fault.id)),
  },
  { by: [...REDIS_FAULTS, 'default-response-prefix'], why: 'no node writes where the others could be compared', hides: affectsCache },
];

/** Returns why the fault `by` hides the fault `masked`, or undefined if `masked` must still be found. */
export function whyMasked(masked: FaultCase, by: FaultCase): string | undefined {
  return masks.find((mask) => isFaultListed(by.fault, mask.by) && mask.hides(masked, by))?.why;
}
