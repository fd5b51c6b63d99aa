import { isEqual } from 'es-toolkit';
import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import { answered } from '../checks/outcomes.js';
import { type Edit, http, instead } from './edits.js';
import { stored } from './records.js';

/**
 * Simulates optional set-ups in tests: several workers, no authentication, sticky sessions, a cache in MySQL.
 * An `Edit` changes the responses of a stored run. A `declare...` function returns the matching keys of the cluster file.
 */

const METHODS = ['GET', 'POST', 'PUT', 'DELETE', 'PATCH'];

/** Returns the `Allow` header of process 0 to 9. The order of its methods is the fingerprint of a process. */
const orderOf = (process: number): string => {
  const methods = process < METHODS.length ? METHODS : METHODS.toReversed();
  return methods.map((_, index) => methods[(index + process) % methods.length]).join(', ');
};

/** These processes serve the connections to a node in turn. The same number on 2 nodes means the same process. */
export function servedBy(node: string, processes: readonly number[]): Edit {
  let connection = 0;
  return instead(http({ node, method: 'HEAD' }), () =>
    answered(405, '', { headers: { allow: orderOf(processes[connection++ % processes.length] ?? 0) } }),
  );
}

export const twoWorkersEach = (): readonly Edit[] => [
  servedBy('aisbf-1', [0, 1]),
  servedBy('aisbf-2', [2, 3]),
  servedBy('aisbf-3', [4, 5]),
];

export const declareWorkers = ({ nodes }: Cluster, workers: number): Partial<Cluster> => ({
  nodes: nodes.map((node) => ({ ...node, workers })),
});

/** In this record, authentication is off on aisbf-3 only. */
export const AUTHENTICATION_OFF_ON_THIRD = 'node-auth-off@earlier';

const withoutTarget = (request: ProbeRequest) => request.kind === 'http' && [request.method, request.path, request.bearer];

/** These nodes respond as aisbf-3 did in {@link AUTHENTICATION_OFF_ON_THIRD}. */
export const authenticationOffOn =
  (...nodes: readonly string[]): Edit =>
  ({ question }) => {
    if (!nodes.includes(question.factors.node ?? '')) return undefined;
    const isThird = http({ node: 'aisbf-3' });
    const counterpart = stored(AUTHENTICATION_OFF_ON_THIRD).observations.find(
      (other) => isThird(other.question, other) && isEqual(withoutTarget(other.question), withoutTarget(question)),
    );
    return counterpart && { outcome: counterpart.outcome };
  };

export const declareAuthenticationOff = ({ identities }: Cluster): Partial<Cluster> => ({
  authentication: false,
  identities: identities.filter(({ kind }) => kind === 'global'),
});

const redirectTo = (location: string) => answered(303, '', { headers: { location } });

/** No node accepts a session that another one created. */
export const separateSessionSecrets: Edit = instead(
  (request) => request.kind === 'http' && request.to.kind === 'node' && request.jar?.endsWith(request.to.id) === false,
  redirectTo('http://node.test/dashboard/login'),
);

/** A login through the balancer works, and every `period`-th request after it reaches the node that created the session. */
export function sessionKeptEvery(period: number): readonly Edit[] {
  let sent = 0;
  return [
    instead(http({ balancer: true, path: '/dashboard/login' }), redirectTo('/dashboard')),
    instead(http({ balancer: true, path: '/dashboard/response-cache/stats' }), () =>
      ++sent % period === 0 ? answered(200, { enabled: true, backend: 'redis' }) : redirectTo('/dashboard/login'),
    ),
  ];
}

export const declareStickySessions = ({ entry }: Cluster): Partial<Cluster> => (entry ? { entry: { ...entry, stickySessions: true } } : {});

export const declareCacheInMysql = ({ mysql }: Cluster): Partial<Cluster> => (mysql ? { mysql: { ...mysql, responseCache: true } } : {});
