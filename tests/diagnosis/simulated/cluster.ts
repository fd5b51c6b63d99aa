import { partition, pick } from 'es-toolkit';
import { oneIdentityEach } from '../../../packages/aisbf-check/src/runner/scheduler/spread-identities.js';
import { drawNumber, drawOne, type Random, shuffled } from './draw.js';

/** The numbers of nodes, identities and routes. */
export type Size = readonly [number, number, number];

export interface Route {
  readonly id: string;
  /** A rotation has several providers, and each request reaches one of them. */
  readonly providers: readonly string[];
}

export interface SimulatedCluster {
  readonly nodes: readonly string[];
  readonly identities: readonly string[];
  readonly routes: readonly Route[];
  readonly providers: readonly string[];
  /** Whether the balancer says which node served a request. */
  readonly namesNodes: boolean;
}

/** One request. Only the simulator knows `reachedProvider`, and `servedNode` behind a balancer that does not name its nodes. */
export interface SimulatedRequest {
  /** The position of the request in the order of sending. */
  readonly at: number;
  readonly entry: 'direct' | 'balancer';
  readonly identity: string;
  readonly route: string;
  readonly providers: readonly string[];
  readonly reachedProvider: string;
  readonly servedNode: string;
}

const numbered = (letter: string, count: number): readonly string[] => Array.from({ length: count }, (_, index) => `${letter}${index + 1}`);

/** A third of the routes are rotations over two or three providers. */
export function drawCluster(random: Random, [nodes, identities, routes]: Size): SimulatedCluster {
  const providers = numbered('p', 3 + drawNumber(random, 6));
  const rotations = Math.max(1, Math.round(routes / 3));
  const order = shuffled(random, providers);
  const drawn = numbered('r', routes).map((id, index): Route => {
    if (index < routes - rotations) return { id, providers: order.slice(index % providers.length, (index % providers.length) + 1) };
    return { id, providers: shuffled(random, providers).slice(0, Math.min(providers.length, 2 + drawNumber(random, 2))) };
  });
  const used = new Set(drawn.flatMap((route) => route.providers));
  return {
    nodes: numbered('n', nodes),
    identities: numbered('u', identities),
    routes: drawn,
    providers: providers.filter((provider) => used.has(provider)),
    namesNodes: random() < 0.5,
  };
}

/** A request that has not been sent yet. */
export type Sendable = Pick<SimulatedRequest, 'entry' | 'identity' | 'route' | 'providers'> & { readonly node?: string };

/** Returns a request for every identity and route, to each node directly and once through the balancer. */
export const sendableTo = ({ nodes, identities, routes }: SimulatedCluster): readonly Sendable[] =>
  identities.flatMap((identity) =>
    routes.flatMap(({ id: route, providers }) => [
      ...nodes.map((node) => ({ entry: 'direct' as const, node, identity, route, providers })),
      { entry: 'balancer' as const, identity, route, providers },
    ]),
  );

/** Sends a request: a balancer chooses a node, and a rotation a provider. */
export const simulateRequest = (
  { node, ...request }: Sendable,
  at: number,
  random: Random,
  { nodes }: SimulatedCluster,
): SimulatedRequest => ({
  ...request,
  at,
  reachedProvider: drawOne(random, request.providers),
  servedNode: node ?? drawOne(random, nodes),
});

/** Which requests a run sends: `whole` sends all. `spread` uses one identity for each node and route, as a small budget does. */
export type Design = 'whole' | 'spread';

/** Selects the direct requests with the same function as the product. */
function spread(requests: readonly Sendable[]): readonly Sendable[] {
  const [direct, balanced] = partition(requests, ({ entry }) => entry === 'direct');
  const cases = new Map(
    direct.map((request) => [{ check: '', ...pick(request, ['identity', 'route']), node: request.node ?? '' }, request] as const),
  );
  return [...oneIdentityEach([...cases.keys()]).flatMap((testCase) => cases.get(testCase) ?? []), ...balanced];
}

/** Sends each request of the design `repeats` times, in a random order. */
export function drawRequests(
  random: Random,
  cluster: SimulatedCluster,
  { repeats, design = 'whole' }: { readonly repeats: number; readonly design?: Design },
): readonly SimulatedRequest[] {
  const once = design === 'spread' ? spread(sendableTo(cluster)) : sendableTo(cluster);
  const all = Array.from({ length: repeats }, () => once).flat();
  return shuffled(random, all).map((request, at) => simulateRequest(request, at, random, cluster));
}
