import type { Cluster } from '../cluster-file/cluster.js';
import { type Exchange, httpExchanges } from '../contracts/exchange.js';
import type { Observation } from '../model/observation.js';
import type { Component } from '../model/path.js';
import type { HttpRequest } from '../model/probe-request.js';
import { type Sample, sampleOf } from './sample.js';
import { storeSamples } from './store-samples.js';

/** Where requests can fail: at a component, or on the link between two. A link lists the calling component first. */
export type Site = readonly [Component] | readonly [Component, Component];

/** The requests that reached a site, in the order of sending. A sample is marked as failed only if the request failed at this site. */
export interface Series {
  readonly site: Site;
  readonly samples: readonly Sample[];
}

type SiteSample = readonly [Site, Sample];

const BALANCER: Component = { kind: 'balancer', id: 'balancer' };
const MYSQL: Component = { kind: 'store', id: 'mysql' };

/** Whether an exchange reveals nothing about the cluster: this machine or the proxy failed, or we aborted a response that was too large. */
export const isUninformative = ({ lost }: Exchange): boolean => lost === 'observer' || lost === 'proxy' || lost === 'too-large';

/** Whether a node must query MySQL for the request's token. Global tokens are in its configuration file. */
export function needsTokenLookup({ bearer }: HttpRequest, { identities }: Cluster): boolean {
  if (bearer.kind === 'identity') return identities.some(({ id, kind }) => id === bearer.id && kind === 'user');
  return bearer.kind === 'ephemeral' || bearer.kind === 'wrong';
}

/** Whether the request got no response, a gateway error or a rate limit. Any other rejection may be intended. */
function failsBeforeHandling({ request, lost, reading }: Exchange): boolean {
  const { status = 0 } = reading;
  if (status === 429) return reading.author !== 'provider' && request.bearer.kind !== 'rate-limit';
  return lost !== undefined || ((status >= 500 || status === 413) && reading.isFromGateway);
}

const isInternalError = ({ reading }: Exchange): boolean => reading.status === 500 && ['node', 'store'].includes(reading.author);

/** Returns the dependencies that the node used for an exchange, each with whether it failed. */
function dependenciesUsed(exchange: Exchange, cluster: Cluster): readonly (readonly [Component, boolean])[] {
  const { request, reading, lost } = exchange;
  const [id] = request.chat?.kind === 'direct' ? (request.chat.providers ?? []) : [];
  const hangs = lost === 'headers-timeout';
  const isStalled = lost === 'body-timeout' && request.chat?.stream === true;
  const callsProvider = id !== undefined && (hangs || isStalled || reading.author === 'provider');
  const queriesMysql = needsTokenLookup(request, cluster) && (hangs ? request.chat === undefined : !failsBeforeHandling(exchange));
  return [
    ...(queriesMysql ? [[MYSQL, hangs || isInternalError(exchange)] as const] : []),
    ...(callsProvider ? [[{ kind: 'provider', id }, reading.meaning.code !== 'completed'] as const] : []),
  ];
}

/** Returns one sample for each site that the exchange passed through. */
function samplesBySite(exchange: Exchange, cluster: Cluster): readonly SiteSample[] {
  const { request, path, reading } = exchange;
  // The author of an error is unknown for dashboard pages, so it cannot be attributed to a site.
  if (request.to.kind === 'neighbour' || isUninformative(exchange) || ((reading.status ?? 0) >= 500 && reading.author === 'unknown'))
    return [];
  const clientSample = sampleOf(exchange, failsBeforeHandling(exchange));
  const node = path.find(({ kind }) => kind === 'node');
  if (node === undefined) return [[[BALANCER], clientSample]];
  const dependencySamples = dependenciesUsed(exchange, cluster).flatMap(([component, failed]): readonly SiteSample[] => {
    const { key, fromMs, toMs, said = '' } = failed ? sampleOf(exchange, true) : clientSample;
    const sample = { key, fromMs, toMs, failed, said, exchange, kinds: component === MYSQL ? ['reads'] : [] };
    return [
      [[component], sample],
      [[node, component], sample],
    ];
  });
  const nodeSample = isInternalError(exchange) && !needsTokenLookup(request, cluster) ? sampleOf(exchange, true) : clientSample;
  const balancerSites: readonly Site[] = request.to.kind === 'node' ? [] : [[BALANCER], [BALANCER, node]];
  return [...balancerSites.map((site): SiteSample => [site, clientSample]), [[node], nodeSample], ...dependencySamples];
}

/** Groups the requests of a run by component and by link. A request appears in the series of every site that it passed through. */
export function seriesOf(observations: readonly Observation[], cluster: Cluster): readonly Series[] {
  const siteSamples = [
    ...httpExchanges(observations).flatMap((exchange) => samplesBySite(exchange, cluster)),
    ...storeSamples(observations).map((sample): SiteSample => [[{ kind: 'store', id: sample.store }], sample]),
  ];
  const seriesBySite = new Map<string, { site: Site; samples: Sample[] }>();
  for (const [site, sample] of siteSamples.sort(([, a], [, b]) => a.fromMs - b.fromMs)) {
    const name = site.map(({ kind, id }) => `${kind} ${id}`).join();
    const series = seriesBySite.get(name) ?? { site, samples: [] };
    seriesBySite.set(name, series);
    series.samples.push(sample);
  }
  return [...seriesBySite.values()];
}
