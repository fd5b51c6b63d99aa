import type { Cluster } from '../cluster-file/cluster.js';
import { type Exchange, httpExchanges } from '../contracts/exchange.js';
import { wasStillStreaming } from '../model/lost-connection.js';
import type { Observation } from '../model/observation.js';
import type { Component } from '../model/path.js';
import type { HttpRequest } from '../model/probe-request.js';
import { type Sample, sampleOf } from './sample.js';
import { storeSamples } from './store-samples.js';

/** Where requests can fail: at a component, or on the link between two. A link lists the calling component first. */
export type Site = readonly [Component] | readonly [Component, Component];

/** The requests that reached a site, in the order of sending. A sample is marked as failed only if the request failed at this site. */
export interface RequestSeries {
  readonly site: Site;
  readonly samples: readonly Sample[];
}

interface SiteSample {
  readonly site: Site;
  readonly sample: Sample;
}

const BALANCER: Component = { kind: 'balancer', id: 'balancer' };
const MYSQL: Component = { kind: 'store', id: 'mysql' };

/** Whether an exchange reveals nothing about the cluster: this machine (`observer`) or its outgoing proxy failed, or the response was too large. */
export const isUninformative = ({ lost }: Exchange): boolean => lost === 'observer' || lost === 'proxy' || lost === 'too-large';

/** Whether a node must query MySQL for the request's token. Global tokens are in its configuration file. */
export function needsTokenLookup({ bearer }: HttpRequest, { identities }: Cluster): boolean {
  if (bearer.kind === 'identity') return identities.some(({ id, kind }) => id === bearer.id && kind === 'user');
  return bearer.kind === 'ephemeral' || bearer.kind === 'wrong';
}

/** Whether the request got no response, a gateway error or a rate limit. Any other rejection may be intended. */
function failsBeforeHandling({ request, lost, reading }: Exchange): boolean {
  const { status = 0, author } = reading;
  // A 429 is no rate limit of the cluster if a provider sent it, a rotation has no member left, or the request tests the limit on purpose.
  if (status === 429)
    return author !== 'provider' && reading.meaning.code !== 'all-providers-failed' && request.bearer.kind !== 'rate-limit';
  const isGatewayError = (status >= 500 || status === 413) && reading.isFromGateway;
  return lost !== undefined || isGatewayError;
}

const isInternalError = ({ reading }: Exchange): boolean => reading.status === 500 && ['node', 'store'].includes(reading.author);

interface Dependency {
  readonly component: Component;
  readonly failed: boolean;
}

function dependenciesUsed(exchange: Exchange, cluster: Cluster): readonly Dependency[] {
  const { request, reading, lost } = exchange;
  const [providerId] = request.chat?.kind === 'direct' ? (request.chat.providers ?? []) : [];
  const hangs = lost === 'headers-timeout';
  const isStreamStalled = lost === 'body-timeout' && request.chat?.stream === true;
  const dependencies: Dependency[] = [];
  // A chat that hangs is attributed to its provider. Any other request that hangs is attributed to MySQL.
  const mayHaveReachedMysql = hangs ? request.chat === undefined : !failsBeforeHandling(exchange);
  if (needsTokenLookup(request, cluster) && mayHaveReachedMysql) {
    dependencies.push({ component: MYSQL, failed: hangs || isInternalError(exchange) });
  }
  const hasReachedProvider = hangs || isStreamStalled || reading.author === 'provider';
  if (providerId !== undefined && hasReachedProvider) {
    dependencies.push({ component: { kind: 'provider', id: providerId }, failed: reading.meaning.code !== 'completed' });
  }
  return dependencies;
}

function samplesBySite(exchange: Exchange, cluster: Cluster): readonly SiteSample[] {
  const { request, path, reading } = exchange;
  // An error on a dashboard page does not reveal which component produced it, so it cannot be attributed to a site.
  const isErrorOfUnknownAuthor = (reading.status ?? 0) >= 500 && reading.author === 'unknown';
  const goesToOtherCluster = request.to.kind === 'neighbour';
  if (goesToOtherCluster || isUninformative(exchange) || isErrorOfUnknownAuthor) return [];
  const clientSample = sampleOf(exchange, failsBeforeHandling(exchange));
  const node = path.find(({ kind }) => kind === 'node');
  if (node === undefined) return [{ site: [BALANCER], sample: clientSample }];
  const chatKinds = request.chat?.stream === true ? ['streams'] : [];
  const dependencySamples = dependenciesUsed(exchange, cluster).flatMap(({ component, failed }): readonly SiteSample[] => {
    const { key, fromMs, toMs, errorText = '' } = failed ? sampleOf(exchange, failed) : clientSample;
    const sample = { key, fromMs, toMs, failed, errorText, exchange, kinds: component === MYSQL ? ['reads'] : chatKinds };
    return [
      { site: [component], sample },
      { site: [node, component], sample },
    ];
  });
  // An internal error counts against the node only if MySQL cannot have caused it.
  const isNodeError = isInternalError(exchange) && !needsTokenLookup(request, cluster);
  const nodeSample = isNodeError ? sampleOf(exchange, isNodeError) : clientSample;
  const balancerSites: readonly Site[] = request.to.kind === 'node' ? [] : [[BALANCER], [BALANCER, node]];
  const balancerSamples = balancerSites.map((site) => ({ site, sample: clientSample }));
  return [...balancerSamples, { site: [node], sample: nodeSample }, ...dependencySamples];
}

/** A request appears in the series of every site that it passed through. A stream that the run cut short failed at none. */
export function groupRequestsBySite(observations: readonly Observation[], cluster: Cluster): readonly RequestSeries[] {
  const ended = observations.filter(({ outcome }) => !wasStillStreaming(outcome));
  const siteSamples = [
    ...httpExchanges(ended).flatMap((exchange) => samplesBySite(exchange, cluster)),
    ...storeSamples(observations).map((sample): SiteSample => ({ site: [{ kind: 'store', id: sample.store }], sample })),
  ];
  const seriesBySite = new Map<string, { site: Site; samples: Sample[] }>();
  for (const { site, sample } of siteSamples.sort((a, b) => a.sample.fromMs - b.sample.fromMs)) {
    const name = site.map(({ kind, id }) => `${kind} ${id}`).join();
    const series = seriesBySite.get(name) ?? { site, samples: [] };
    seriesBySite.set(name, series);
    series.samples.push(sample);
  }
  return [...seriesBySite.values()];
}
