import type { Cluster, Limits } from '../../src/cluster-file/cluster.js';
import { contractFor } from '../../src/contracts/registry.js';
import type { Check } from '../../src/engine/check.js';
import { type Judging, observeAll } from '../../src/engine/judging.js';
import type { Observation, Outcome } from '../../src/model/observation.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import { Secret } from '../../src/model/secret.js';
import type { RunEvent } from '../../src/record/events.js';
import { type RunOptions, run } from '../../src/run/probe-cluster.js';

/** The time-outs are generous, for a busy machine. A test of a time-out sets a shorter one. */
export const LIMITS: Limits = {
  connectTimeoutMs: 20_000,
  headersTimeoutMs: 20_000,
  bodyTimeoutMs: 20_000,
  requestTimeoutMs: 20_000,
  maxBodyBytes: 64 * 1024,
  perNode: 4,
  inAll: 64,
  storeTimeoutMs: 20_000,
  maxScannedKeys: 10_000,
  maxClockSkewMs: 5_000,
  observeMs: 0,
  minCertificateDays: 14,
};

export const OPS_TOKEN = 'ops-token-canary-0123456789';

/** Builds a cluster whose nodes `n1`, `n2`, ... have these URLs, with one global identity. */
export function clusterOf(urls: readonly string[], changes: Partial<Cluster> = {}): Cluster {
  return {
    name: 'test',
    environment: 'production',
    contract: 'aisbf-0.99',
    release: '0.99.87',
    nodes: urls.map((url, index) => ({ id: `n${index + 1}`, url })),
    identities: [{ id: 'ops', kind: 'global', token: new Secret('OPS_TOKEN', OPS_TOKEN) }],
    neighbours: [],
    routes: [],
    consistency: [],
    limits: LIMITS,
    allow: [],
    waivers: [],
    ...changes,
  };
}

/** Builds a check with one test case that sends these probes, or runs this generator, and then passes. */
export function checkSending(id: string, sends: (() => Judging<unknown>) | readonly ProbeRequest[]): Check {
  return {
    id,
    title: id,
    layer: 'node',
    severity: 'error',
    version: 1,
    notApplicable: () => undefined,
    needs: () => [[]],
    cells: () => [{ check: id }],
    worstCase: () => ({ requests: 1, completions: 1 }),
    *judge() {
      yield* typeof sends === 'function' ? sends() : observeAll(sends);
      return { status: 'pass', code: 'ok', reason: 'ok', evidence: [], data: {} };
    },
  };
}

export const CONTRACT = contractFor('aisbf-0.99', '0.99.87');

export async function eventsOf(cluster: Cluster, checks: readonly Check[], options: RunOptions = {}): Promise<readonly RunEvent[]> {
  const events: RunEvent[] = [];
  for await (const event of run(cluster, checks, { seed: 'seed', contract: CONTRACT, ...options })) events.push(event);
  return events;
}

/** Omits the model listing that precedes a provider's first chat. */
export function observationsOf(events: readonly RunEvent[]): readonly Observation[] {
  const all = events.flatMap((event) => (event.type === 'observed' ? [event.observation] : []));
  return all.filter(({ question }) => question.kind !== 'http' || !question.listsProvider);
}

/** Sends these requests through the real runner, and returns their outcomes by request key. */
export async function outcomesOf(
  cluster: Cluster,
  requests: readonly ProbeRequest[],
  options: RunOptions = {},
): Promise<ReadonlyMap<string, Outcome>> {
  const events = await eventsOf(cluster, [checkSending('asking', requests)], options);
  return new Map(observationsOf(events).map(({ question: request, outcome }) => [request.key, outcome]));
}
