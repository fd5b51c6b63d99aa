import { countBy, mapValues, sumBy } from 'es-toolkit';
import { normalizedAddress } from '../../cluster-file/addresses.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { fixedNodes, hostOf } from '../../cluster-file/dns-names.js';
import { methodOrder } from '../../contracts/dashboard.js';
import type { ErrorClass, Observation } from '../../model/observation.js';
import { exchangesOf, groupProbesByComponent, isRedisMonitor, targetOf } from '../sources.js';
import {
  BALANCER,
  type ChangedEntry,
  compareSingleValue,
  differingEntries,
  nodeComponent,
  type Sighting,
  settingComponent,
  singleSighting,
  type Topic,
  type Values,
  WHOLE_CLUSTER,
} from '../topic.js';

function describeDeclarationChange({ was, now }: ChangedEntry): string {
  if (now === undefined) return 'was removed from the cluster file';
  return was === undefined ? 'was added to the cluster file' : `is ${now} in the cluster file (was ${was})`;
}

/** If more nodes than this have a new address, the report omits the addresses and lists the nodes in one line. Pods move at every rollout. */
const MAX_LISTED_ADDRESSES = 2;

const hasMoved = ({ was, now }: ChangedEntry): boolean => was !== undefined && now !== undefined;

const declaredNodes: Topic = {
  id: 'nodes',
  read({ ctx: { cluster } }) {
    const entries = [...fixedNodes(cluster), ...(cluster.dns ?? [])];
    return [{ component: WHOLE_CLUSTER, values: Object.fromEntries(entries.map(({ id, url }) => [id, `at ${normalizedAddress(url)}`])) }];
  },
  compare(was, now) {
    const entries = differingEntries(was, now);
    const omitAddresses = entries.filter(hasMoved).length > MAX_LISTED_ADDRESSES;
    return entries.map((entry) => ({
      component: nodeComponent(entry.key),
      says: omitAddresses && hasMoved(entry) ? 'has a different address in the cluster file' : describeDeclarationChange(entry),
    }));
  },
};

/** The addresses of a DNS name are new after each rollout, so only their number counts. */
const nodeCounts: Topic = {
  id: 'node-count',
  read: ({ ctx: { cluster } }) =>
    (cluster.dns ?? []).flatMap(({ id, url, addresses = [] }) =>
      singleSighting(settingComponent(id), String(addresses.length), hostOf(url)),
    ),
  compare: compareSingleValue((now, was, name) => ({
    says: `resolves ${name} to ${now} ${now === '1' ? 'address' : 'addresses'} (was ${was})`,
  })),
};

const UNREACHABLE_ERRORS: readonly ErrorClass[] = [
  'refused',
  'reset',
  'closed',
  'connect-timeout',
  'headers-timeout',
  'dns',
  'unreachable',
  'store-refused',
  'store-timeout',
];

const TEXT_BY_PRESENCE: Values = {
  up: 'responds again',
  down: 'stopped responding',
  interrupted: 'refused connections for part of the run, as in a restart',
};

function presenceIn(probes: readonly Observation[]): string | undefined {
  const errors = probes.flatMap(({ outcome }) => (outcome.kind === 'unanswered' ? outcome.class : []));
  const hasResponded = errors.length < probes.length;
  if (hasResponded) return errors.includes('refused') ? 'interrupted' : 'up';
  const isUnreachable = errors.length > 0 && errors.every((error) => UNREACHABLE_ERRORS.includes(error));
  return isUnreachable ? 'down' : undefined;
}

const presence: Topic = {
  id: 'presence',
  read: (view) =>
    groupProbesByComponent(view, targetOf).flatMap(({ component, probes }) =>
      // The background monitor of Redis has a result even if Redis is down.
      singleSighting(component, presenceIn(probes.filter((probe) => !isRedisMonitor(probe)))),
    ),
  compare: compareSingleValue((now) => ({ says: TEXT_BY_PRESENCE[now] ?? now })),
};

/**
 * Nodes report neither a start time nor a process id. But each process lists the HTTP methods of its `Allow` header in its own order (1 of
 * 120), so that order identifies the process.
 */
export const nodeRestartTopic: Topic = {
  id: 'process',
  read: (view) =>
    exchangesOf(view).flatMap(({ request: { to, path }, http }) => {
      if (to.kind !== 'node' || http === undefined) return [];
      if (path !== view.ctx.contract.dashboard.manyMethods.path) return [];
      return singleSighting(nodeComponent(to.id), methodOrder(http, http.headers['allow']));
    }),
  compare: () => [{ says: 'restarted, or another process has its address' }],
};

/** A rarely used upstream appears in only some runs. It is reported as new or gone only if the probability of a coincidence is below this. */
const MAX_CHANCE = 0.0005;

const totalOf = (counts: Values): number => sumBy(Object.values(counts), Number);

const upstreams: Topic = {
  id: 'upstreams',
  read(view) {
    const served = exchangesOf(view).flatMap(({ request, http }) => (request.to.kind === 'balancer' ? (http?.servedBy ?? []) : []));
    if (served.length === 0) return [];
    // The nodes of a DNS name count as one upstream, because their ids change with each rollout.
    const dnsOf = (node: string | undefined): string | undefined => view.ctx.cluster.nodes.find(({ id }) => id === node)?.dns;
    const requestsByUpstream = countBy(served, ({ node, raw }) => dnsOf(node) ?? node ?? raw);
    return [{ component: BALANCER, values: mapValues(requestsByUpstream, String) }];
  },
  compare(before, after) {
    const [totalBefore, totalAfter] = [totalOf(before), totalOf(after)];
    return differingEntries(before, after).flatMap(({ key, was, now }) => {
      if (was !== undefined && now !== undefined) return [];
      const totalOfRunWithUpstream = now === undefined ? totalBefore : totalAfter;
      const requestsToUpstream = Number(was ?? now);
      // This is the probability that all requests to this upstream fall into that one run by chance.
      const chance = (totalOfRunWithUpstream / (totalBefore + totalAfter)) ** requestsToUpstream;
      const says = `${now === undefined ? 'no longer' : 'now'} sends requests to`;
      return chance < MAX_CHANCE
        ? { says, item: `${key} (${now ?? 0} of ${totalAfter}, was ${was ?? 0} of ${totalBefore})`, touches: [nodeComponent(key)] }
        : [];
    });
  },
};

/** Returns an empty sighting for each node or balancer with a plain HTTP URL, so that a switch to or from TLS is a change. */
const withoutTls = ({ nodes, entry }: Cluster): readonly Sighting[] =>
  [...nodes.map(({ id, url }) => ({ component: nodeComponent(id), url })), { component: BALANCER, url: entry?.url }]
    .filter(({ url }) => url?.startsWith('http:'))
    .map(({ component }) => ({ component, values: {} }));

const certificates: Topic = {
  id: 'certificate',
  read: ({ record, ctx }) => [
    ...withoutTls(ctx.cluster),
    ...record.observations.flatMap(({ question, outcome }) => {
      const component = targetOf(question);
      const [leaf] = outcome.kind === 'answered' && outcome.answer.kind === 'tls' ? outcome.answer.chain : [];
      if (component === undefined || leaf === undefined) return [];
      const expiryDate = leaf.validTo.slice(0, 'YYYY-MM-DD'.length);
      return { component, values: { fingerprint: leaf.fingerprint, issuer: leaf.issuer, until: expiryDate } };
    }),
  ],
  compare(was, now) {
    if (now['until'] === undefined) return [{ says: 'is now reached without TLS' }];
    if (was['until'] === undefined) return [{ says: `is now reached over TLS, with a certificate valid until ${now['until']}` }];
    const issuer = was['issuer'] === now['issuer'] ? '' : `, issued by ${now['issuer']} (was ${was['issuer']})`;
    return [{ says: `has a different certificate, valid until ${now['until']} (was ${was['until']})${issuer}` }];
  },
};

export const memberTopics = [declaredNodes, nodeCounts, presence, upstreams, certificates];
