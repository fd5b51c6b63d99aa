import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { memoize, omit } from 'es-toolkit';
import { eventsIn } from '../../../../tools/corpus/pack.js';
import { allChecks } from '../../src/checks/registry.js';
import type { Cluster, ClusterNode } from '../../src/cluster-file/cluster.js';
import type { Outcome } from '../../src/model/observation.js';
import type { Spec } from '../../src/model/spec.js';
import { recordOf } from '../../src/record/reader.js';
import { type Assessment, assessOnItsDay } from '../../src/run/assess.js';
import { answered, unanswered } from '../checks/outcomes.js';
import { checksNamed } from './checks-named.js';
import { type Edit, http, instead, patched, type Requests } from './edits.js';
import { rerun } from './rerun.js';

// These build the runs of an incident from stored gates of one lab. It has three nodes, and a spec that calls a rotation of alpha and beta.

const RECORDS = new URL('../../../../fixtures/released/275df384/records/', import.meta.url);

const gateRecord = memoize((name: string) =>
  recordOf(eventsIn(gunzipSync(readFileSync(new URL(`${name}.ndjson.gz`, RECORDS))).toString())),
);

export const storedGate = (name: 'healthy' | 'two-faults' | 'one-of-two-repaired'): Assessment =>
  assessOnItsDay(gateRecord(name), allChecks);

export const storedCluster = (): Cluster => gateRecord('healthy').started.cluster;

export const storedCompletion = (): Outcome =>
  gateRecord('healthy').observations.find((one) => http({ chat: true })(one.question, one))?.outcome ?? unanswered('refused');

/** How a run differs from the healthy gate. */
export interface Situation extends Partial<Cluster> {
  readonly edits?: readonly Edit[];
  readonly checks?: readonly string[];
  readonly without?: readonly ('entry' | 'mysql' | 'redis' | 'specs')[];
  readonly spec?: Partial<Spec>;
  readonly isInterrupted?: true;
}

export function runOf({ edits = [], checks = ['identities', 'specs'], without = [], spec, isInterrupted, ...keys }: Situation): Assessment {
  const stored = gateRecord('healthy');
  const specs = (storedCluster().specs ?? []).map((one) => ({ ...one, ...spec }));
  const cluster = { ...omit({ ...storedCluster(), specs }, without), require: [], ...keys };
  const started = { ...omit(stored.started, ['quick']), cluster };
  const { record } = rerun({ record: { ...stored, started }, checks: checksNamed(...checks), edits });
  const end = isInterrupted && record.ended && { ended: { ...record.ended, interrupted: 'SIGINT' } };
  return assessOnItsDay({ ...record, ...end }, allChecks);
}

export const nodeAt = (number: number, host: string): ClusterNode => ({ id: `aisbf-${number}`, url: `http://${host}:17765` });

/** The nodes are numbered by position, as in a cluster file without ids. */
export const nodesAt = (...hosts: string[]): readonly ClusterNode[] => hosts.map((host, index) => nodeAt(index + 1, host));

export const podsAt = (addresses: string[], more: { count?: number; url?: string } = {}): Situation => ({
  nodes: nodesAt(...addresses).map((node) => ({ ...node, dns: 'aisbf' })),
  dns: [{ id: 'aisbf', url: 'http://pods:17765', addresses, ...more }],
});

export const down = (number: number): Edit => instead(http({ node: `aisbf-${number}` }), unanswered('refused'));

export const rejected = (requests: Requests): Edit => instead(http(requests), answered(403, { error: 'Invalid authentication token' }));

/** Rewrites the bodies of the responses to these requests. */
export const replacing = (requests: Requests, text: string, replacement: string): Edit =>
  patched(http(requests), ({ body }) => ({ body: body.replaceAll(text, replacement) }));

/** Only the spec's own chats fail, so no check explains them. */
export const specFailsOn = (requests: Requests): Edit =>
  instead((request, stored) => request.step !== undefined && http(requests)(request, stored), answered(418, { detail: 'No tea' }));

/** Each chat that may reach alpha fails. */
export const alphaFailsOn = (requests: Requests): Edit =>
  instead(
    (request, stored) => request.kind === 'http' && request.chat?.providers?.includes('alpha') === true && http(requests)(request, stored),
    answered(500, { detail: "Server error '500 Internal Server Error' for url 'http://alpha/api/generate'" }),
  );
