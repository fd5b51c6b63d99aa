import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import type { Cluster, Limits } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import { loadCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { contractOf } from '../../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../../packages/aisbf-check/src/judge/judge.js';
import type { JudgedCase, RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import type { HttpRequest, TlsRequest } from '../../../packages/aisbf-check/src/model/probe-request.js';
import { runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { BadPlace } from './servers.js';

/** These limits are short enough to give up soon on a target that hangs, and long enough for one that responds. */
const SHORT: Partial<Limits> = {
  connectTimeoutMs: 2_000,
  headersTimeoutMs: 5_000,
  bodyTimeoutMs: 5_000,
  maxBodyBytes: 64 * 1024,
  perNode: 8,
  // A target that always misbehaves needs no observation period.
  observeMs: 0,
};

/** Loads the cluster file of a lab, and adds a value that all nodes must agree on. */
export async function clusterOf(lab: Lab): Promise<Cluster> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-bad-'));
  try {
    const file = join(folder, 'cluster.yaml');
    await writeFile(
      file,
      `${lab.clusterFile}\nspecs: [{ name: version, as: ops, request: GET /version, expect: { json: { version: 0.99.87 } } }]`,
    );
    const cluster = await loadCluster(file, { ...process.env, ...lab.env });
    const item = {
      id: 'mine',
      request: 'GET /version',
      as: cluster.identities[0]?.id ?? '',
      project: 'version',
      expect: 'equal' as const,
      value: '0.99.87',
    };
    const [first] = cluster.identities;
    const rateLimit = { requests: 3, windowSeconds: 60, counted: 'node' as const };
    const limited = first === undefined ? {} : { rateLimit: { ...rateLimit, identity: { ...first, id: 'limited' } } };
    // The contract is given, so that it does not depend on the bad responses.
    return { ...cluster, contract: 'aisbf-0.99', release: '0.99.87', consistency: [item], ...limited };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns the cluster with every node, the balancer and the neighbours at one address. */
export function allAt(cluster: Cluster, place: BadPlace, ca: string | undefined, requestTimeoutMs: number): Cluster {
  const at = { url: place.url, ...(ca === undefined ? {} : { tls: { ca } }) };
  return {
    ...cluster,
    nodes: cluster.nodes.map((node) => ({ ...node, ...at })),
    ...(cluster.entry === undefined ? {} : { entry: { ...cluster.entry, ...at } }),
    neighbours: cluster.neighbours.map((neighbour) =>
      neighbour.probe === undefined ? neighbour : { ...neighbour, probe: { ...neighbour.probe, url: place.url } },
    ),
    limits: { ...cluster.limits, ...SHORT, requestTimeoutMs },
  };
}

/** Returns the checks' results. Doubts about a busy machine are left out, so that the table does not depend on its speed. */
export async function runAgainst(cluster: Cluster): Promise<RunView> {
  const { record } = (await runChecks({ cluster })).view;
  if (record.ended === undefined) throw new Error('The run has no end. Please report this.');
  const { observer: _, ...ended } = record.ended;
  return judgeRecord({ ...record, ended }, allChecks, contractOf);
}

/** Returns the requests in a test case's evidence that went to the misbehaving target. */
export function badEvidence(view: RunView, { result }: JudgedCase, chatsOnly: boolean): readonly (HttpRequest | TlsRequest)[] {
  return result.evidence.flatMap((key): readonly (HttpRequest | TlsRequest)[] => {
    const request = view.responses.get(key)?.question;
    if (request?.kind === 'tls') return chatsOnly ? [] : [request];
    return request?.kind === 'http' && (!chatsOnly || request.method === 'POST') ? [request] : [];
  });
}
