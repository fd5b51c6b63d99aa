/** Detects changes between runs in which components exist, whether they respond, and how they are reached. Each topic reads and compares one property. */

import { countBy, mapValues, sumBy } from 'es-toolkit';
import { addressOf } from '../../cluster-file/addresses.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { methodOrder } from '../../contracts/dashboard.js';
import type { ErrorClass, Observation } from '../../model/observation.js';
import { exchangesOf, isWatch, probesBy, targetOf } from '../sources.js';
import {
  BALANCER,
  compareSingleValue,
  differingEntries,
  type Entry,
  EVERYTHING,
  node,
  type Sighting,
  singleSighting,
  type Topic,
  type Values,
} from '../topic.js';

function describeDeclarationChange({ was, now }: Entry): string {
  if (now === undefined) return 'is no longer in the cluster file';
  return was === undefined ? 'is new in the cluster file' : `is ${now} in the cluster file (was ${was})`;
}

/** If more nodes than this have a new address, they share one line. Pods get a new address at every rollout. */
const MAX_ADDRESSES = 2;

const hasMoved = ({ was, now }: Entry): boolean => was !== undefined && now !== undefined;

const declaredNodes: Topic = {
  id: 'nodes',
  read: ({ ctx }) => [
    { component: EVERYTHING, values: Object.fromEntries(ctx.cluster.nodes.map(({ id, url }) => [id, `at ${addressOf(url)}`])) },
  ],
  compare(was, now) {
    const entries = differingEntries(was, now);
    const isFolded = entries.filter(hasMoved).length > MAX_ADDRESSES;
    return entries.map((entry) => ({
      component: node(entry.key),
      says: isFolded && hasMoved(entry) ? 'has another address in the cluster file' : describeDeclarationChange(entry),
    }));
  },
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
  down: 'no longer responds',
  interrupted: 'refused connections for a part of the run, as in a restart',
};

function presenceIn(probes: readonly Observation[]): string | undefined {
  const errors = probes.flatMap(({ outcome }) => (outcome.kind === 'unanswered' ? outcome.class : []));
  if (errors.length < probes.length) return errors.includes('refused') ? 'interrupted' : 'up';
  return errors.length > 0 && errors.every((error) => UNREACHABLE_ERRORS.includes(error)) ? 'down' : undefined;
}

const presence: Topic = {
  id: 'presence',
  read: (view) =>
    probesBy(view, targetOf).flatMap(({ component, probes }) =>
      singleSighting(component, presenceIn(probes.filter((probe) => !isWatch(probe)))),
    ),
  compare: compareSingleValue((now) => ({ says: TEXT_BY_PRESENCE[now] ?? now })),
};

/**
 * Detects restarts. Nodes report neither a start time nor a process id, but each process lists the methods in its `Allow` header
 * in one of 120 orders, which serves as a fingerprint.
 */
export const processes: Topic = {
  id: 'process',
  read: (view) =>
    exchangesOf(view).flatMap(({ request: { to, path }, http }) =>
      to.kind === 'node' && http !== undefined && path === view.ctx.contract.dashboard.manyMethods.path
        ? singleSighting(node(to.id), methodOrder(http, http.headers['allow']))
        : [],
    ),
  compare: () => [{ says: 'restarted, or another process has its address' }],
};

/** An upstream with 1 request in 200, such as a canary, appears in only some runs. A change is reported only if chance is less likely than this. */
const MAX_CHANCE = 0.0005;

const totalOf = (counts: Values): number => sumBy(Object.values(counts), Number);

const upstreams: Topic = {
  id: 'upstreams',
  read(view) {
    const served = exchangesOf(view).flatMap(({ request, http }) => (request.to.kind === 'balancer' ? (http?.servedBy ?? []) : []));
    if (served.length === 0) return [];
    const requestsByUpstream = countBy(served, (upstream) => upstream.node ?? upstream.raw);
    return [{ component: BALANCER, values: mapValues(requestsByUpstream, String) }];
  },
  compare(before, after) {
    const [totalBefore, total] = [totalOf(before), totalOf(after)];
    return differingEntries(before, after).flatMap(({ key, was, now }) => {
      if (was !== undefined && now !== undefined) return [];
      // This is the probability that all requests to this upstream fall into one of the 2 runs by chance.
      const chance = ((now === undefined ? totalBefore : total) / (totalBefore + total)) ** Number(was ?? now);
      const says = `${now === undefined ? 'no longer' : 'now'} sends requests to`;
      return chance < MAX_CHANCE
        ? { says, item: `${key} (${now ?? 0} of ${total}, was ${was ?? 0} of ${totalBefore})`, touches: [node(key)] }
        : [];
    });
  },
};

const withoutTls = ({ nodes, entry }: Cluster): readonly Sighting[] =>
  [...nodes.map(({ id, url }) => ({ component: node(id), url })), { component: BALANCER, url: entry?.url }]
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
      return { component, values: { fingerprint: leaf.fingerprint, issuer: leaf.issuer, until: leaf.validTo.slice(0, 10) } };
    }),
  ],
  compare(was, now) {
    if (now['until'] === undefined) return [{ says: 'is no longer reached by TLS' }];
    if (was['until'] === undefined) return [{ says: `is now reached by TLS, with a certificate valid until ${now['until']}` }];
    const issuer = was['issuer'] === now['issuer'] ? '' : `, issued by ${now['issuer']} (was ${was['issuer']})`;
    return [{ says: `has another certificate, valid until ${now['until']} (was ${was['until']})${issuer}` }];
  },
};

export const memberTopics = [declaredNodes, presence, upstreams, certificates];
