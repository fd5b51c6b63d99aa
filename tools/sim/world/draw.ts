import type { Dialect } from '../../../packages/fake-aisbf/src/upstreams/behaviour.js';
import { seededRandom } from '../../../packages/lab/src/topology/seeded-random.js';

/** A healthy cluster with its applications, its cluster file and the machine that runs the gate. */
export interface Shape {
  readonly nodes: number;
  /** How long a model takes for a chat of the gate. */
  readonly chatMs: number;
  /** Whether a node serves nothing else while it waits for a model. Streams never block. */
  readonly blocks: boolean;
  readonly listingMs: number;
  /** How long one chat of an application takes. */
  readonly appMs: number;
  /** The share of its time that each node spends on the chats of applications. */
  readonly appShare: number;
  readonly balancer: boolean;
  readonly stores: boolean;
  readonly storeMs: number;
  readonly specs: boolean;
  /** Whether further specs call the rotation. The last of them has `LATE_PROMPT`. */
  readonly lateSpecs?: true;
  /** The latency limit of the routes. Healthy chats keep it, unless they queue behind each other. */
  readonly limitMs: number | undefined;
  /** The latency limit of the spec that calls the rotation. */
  readonly specLimitMs?: number;
  /** How long the machine of the gate freezes, about every 10 s. */
  readonly freezeMs: number;
  readonly quick: boolean;
  /** Whether each model serves one call at a time, as one on a single GPU does. Applications call other models. */
  readonly serialModels: boolean;
  /** `limits.perNode`, if the cluster file raises it. */
  readonly perNode: number | undefined;
  /** The kind of request that the first member of the rotation rejects. Applications send nothing of that kind. */
  readonly firstMember: Dialect;
  /** The gate's `--timeout`, if it is not the default. */
  readonly timeoutMs?: number;
  readonly release?: string;
}

export const LATE_PROMPT = 'Say goodbye.';

export type FaultKind =
  | 'node-hangs'
  | 'node-down'
  | 'node-slow'
  | 'node-pauses'
  | 'link-down'
  | 'provider-fails'
  | 'provider-hangs'
  | 'mysql-hangs'
  | 'mysql-slow'
  | 'redis-hangs'
  | 'balancer-hangs'
  | 'balancer-slow'
  | 'balancer-blocks-spec'
  | 'member-fails-spec';

export interface Fault {
  readonly kind: FaultKind;
  /** The id of the node, provider or store, or `balancer`. */
  readonly target: string;
  /** The providers that the node of a `link-down` cannot reach. */
  readonly providers?: readonly string[];
  /** The fault begins after this many requests to its target. A negative number counts from the end of the healthy gate. */
  readonly afterRequests: number;
  readonly lastsMs: number;
  /** The delay of a slow component, or the length of a pause. */
  readonly ms: number;
}

export type Random = () => number;

export function pickerOf(random: Random) {
  return <T>(first: T, ...others: readonly T[]): T => [first, ...others][Math.floor(random() * (others.length + 1))] ?? first;
}

/** Neighbouring seeds begin with similar numbers, so the first ones are dropped. */
export function randomOf(seed: number, stream: number): Random {
  const random = seededRandom(seed * 8 + stream);
  for (let dropped = 0; dropped < 16; dropped++) random();
  return random;
}

const MANY_NODES = 8;

/** One cluster in 12 has them. No seed that a test names leaves this remainder, so those keep their meaning. */
const hasLateSpecs = (seed: number): boolean => (seed >> 1) % 12 === 6;

export function drawShape(seed: number): Shape {
  const pick = pickerOf(randomOf(seed >> 1, 0));
  const chatMs = pick(50, 300, 1000, 2000, 4000, 8000, 12_000);
  const appMs = pick(300, Math.min(chatMs, 2000), chatMs, Math.min(3 * chatMs, 8000));
  const appShare = pick(0, 0.1, 0.3, 0.6);
  const listingMs = pick(50, 50, 1000, 3000, 6000);
  // An autoselect calls a model twice.
  const limitMs = 3 * chatMs + 1000 + (appShare === 0 ? 0 : 6 * appMs + listingMs);
  const shape: Shape = {
    nodes: pick(2, 3, 3, 3, 4),
    chatMs,
    blocks: pick(true, true, true, false),
    listingMs,
    appMs,
    appShare,
    balancer: pick(true, true, false),
    stores: pick(true, false),
    storeMs: pick(1, 1, 20),
    specs: pick(true, false),
    limitMs: pick<number | undefined>(undefined, undefined, limitMs),
    freezeMs: pick(0, 0, 0, 700, 3000),
    quick: pick(false, false, false, true),
    serialModels: pick(false, false, false, false, true),
    perNode: pick<number | undefined>(undefined, undefined, undefined, undefined, undefined, undefined, 8),
    firstMember: pick<Dialect>('plain', 'rejects-max-tokens', 'rejects-low-limit', 'rejects-streams'),
  };
  if (hasLateSpecs(seed)) return { ...shape, specs: true, lateSpecs: true };
  // Only so many nodes make a queue at a model that outlasts a time-out. This is drawn last, so that the other seeds keep their meaning.
  const mayQueueLong = shape.serialModels && chatMs >= 8000 && appShare === 0 && shape.limitMs === undefined;
  return mayQueueLong && pick(false, false, false, true) ? { ...shape, nodes: MANY_NODES, specLimitMs: limitMs } : shape;
}

export function drawFault(seed: number, shape: Shape): Fault {
  const random = randomOf(seed >> 1, 1);
  const pick = pickerOf(random);
  if (shape.lateSpecs) {
    const lasting = { afterRequests: 0, lastsMs: Number.POSITIVE_INFINITY, ms: 0 };
    const ofMember: Fault = { ...lasting, kind: 'member-fails-spec', target: 'alpha' };
    return shape.balancer ? pick(ofMember, { ...lasting, kind: 'balancer-blocks-spec', target: 'balancer' }) : ofMember;
  }
  const storeFaults: readonly FaultKind[] = shape.stores ? ['mysql-hangs', 'mysql-slow', 'redis-hangs'] : [];
  const balancerFaults: readonly FaultKind[] = shape.balancer ? ['balancer-hangs', 'balancer-slow'] : [];
  const nodeFaults: readonly FaultKind[] = ['node-hangs', 'node-hangs', 'node-down', 'node-slow', 'node-pauses'];
  const kind = pick<FaultKind>('node-hangs', ...nodeFaults, 'provider-fails', 'provider-hangs', ...storeFaults, ...balancerFaults);
  const [component = ''] = kind.split('-');
  const targets: Readonly<Record<string, string>> = { node: `n${1 + Math.floor(random() * shape.nodes)}`, provider: pick('alpha', 'beta') };
  const isOutage = kind === 'node-hangs' || kind === 'node-down';
  const fault: Fault = {
    kind,
    target: targets[component] ?? component,
    afterRequests: isOutage ? pick(0, Math.floor(random() * 25), Math.floor(random() * 80), -1 - Math.floor(random() * 12)) : 0,
    lastsMs: isOutage ? pick(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY, 90_000, 30_000) : Number.POSITIVE_INFINITY,
    ms: kind === 'node-slow' || kind === 'balancer-slow' ? pick(1000, 3000, 5000) : pick(800, 1500),
  };
  // This is drawn last, so that the seeds of the other faults keep their meaning.
  if (kind !== 'provider-fails' || pick(true, false, false)) return fault;
  return { ...fault, kind: 'link-down', target: targets['node'] ?? '', providers: pick(['alpha'], ['beta'], ['alpha', 'beta']) };
}
