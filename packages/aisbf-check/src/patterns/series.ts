import { compact } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { type Exchange, httpExchanges } from '../contracts/exchange.js';
import { wasStillStreaming } from '../model/lost-connection.js';
import type { Observation } from '../model/observation.js';
import type { Component } from '../model/path.js';
import type { HttpRequest } from '../model/probe-request.js';
import { type Sample, sampleOf } from './sample.js';
import { storeSamples } from './store-samples.js';

// An exchange is an HTTP request with its response. `lost` says why it got none. `reading` interprets the response: its `author` is the
// component that produced it, and a gateway is the balancer or another proxy.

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

/** True if the machine that runs this tool (`observer`), its outgoing proxy or its limit on the size of a response ended the exchange. */
export function isUninformative({ lost }: Exchange): boolean {
  return lost === 'observer' || lost === 'proxy' || lost === 'too-large';
}

/** True if a node is known to query MySQL for the request's token. It needs no query for a global token, which is in its configuration. */
export function needsTokenLookup({ bearer }: HttpRequest, { identities }: Cluster): boolean {
  if (bearer.kind === 'identity') return identities.some(({ id, kind }) => id === bearer.id && kind === 'user');
  // An `ephemeral` token is a row that the run has inserted for itself, and a `wrong` one is made up.
  return bearer.kind === 'ephemeral' || bearer.kind === 'wrong';
}

/** Decides whether a 429 is a rate limit that the cluster put on an ordinary request. */
function isRateLimitOfCluster({ request, reading }: Exchange): boolean {
  // A node passes on the 429 of a provider, and responds with 429 itself when all providers of a rotation have failed.
  const comesFromProviders = reading.author === 'provider' || reading.meaning.code === 'all-providers-failed';
  const testsLimitOnPurpose = request.bearer.kind === 'rate-limit';
  return !comesFromProviders && !testsLimitOnPurpose;
}

/** True if no node handled the request: it got no response, a rate limit or the error of a proxy. Any other rejection may be intended. */
function failsBeforeHandling(exchange: Exchange): boolean {
  const { status = 0, isFromGateway } = exchange.reading;
  if (status === 429) return isRateLimitOfCluster(exchange);
  if (exchange.lost !== undefined) return true;
  const isServerErrorOrTooLarge = status >= 500 || status === 413;
  return isServerErrorOrTooLarge && isFromGateway;
}

const isInternalError = ({ reading }: Exchange): boolean => reading.status === 500 && ['node', 'store'].includes(reading.author);

const hangs = ({ lost }: Exchange): boolean => lost === 'headers-timeout';

/** A component that a node called in order to handle a request. */
interface Dependency {
  readonly component: Component;
  readonly failed: boolean;
  /** Labels such as `reads` or `streams`, by which a report can say that "specifically the streams" fail. */
  readonly kinds: readonly string[];
}

/** Returns the node's look-up of the token in MySQL, if the request needed one and got that far. */
function tokenLookupOf(exchange: Exchange, cluster: Cluster): Dependency | undefined {
  if (!needsTokenLookup(exchange.request, cluster)) return undefined;
  const lookup = { component: MYSQL, kinds: ['reads'] };
  const isChat = exchange.request.chat !== undefined;
  // A chat that hangs is put down to its provider, and any other request that hangs to MySQL.
  if (hangs(exchange)) return isChat ? undefined : { ...lookup, failed: true };
  if (failsBeforeHandling(exchange)) return undefined;
  return { ...lookup, failed: isInternalError(exchange) };
}

/** Returns the node's call of a provider, if the request is a chat that names its provider (`direct`) and got that far. */
function providerCallOf(exchange: Exchange): Dependency | undefined {
  const { request, reading, lost } = exchange;
  const [providerId] = request.chat?.kind === 'direct' ? (request.chat.providers ?? []) : [];
  if (providerId === undefined) return undefined;
  const isStream = request.chat?.stream === true;
  const isStalledStream = isStream && lost === 'body-timeout';
  const waitsForProvider = hangs(exchange) || isStalledStream;
  const reachedProvider = waitsForProvider || reading.author === 'provider';
  if (!reachedProvider) return undefined;
  const failed = reading.meaning.code !== 'completed';
  return { component: { kind: 'provider', id: providerId }, failed, kinds: isStream ? ['streams'] : [] };
}

/** A call counts both for the dependency and for the node's link to it, because either may be at fault. */
function samplesOfDependency(exchange: Exchange, node: Component, { component, failed, kinds }: Dependency): readonly SiteSample[] {
  const { key, fromMs, toMs, errorText = '' } = sampleOf(exchange, failed);
  const sample = { key, fromMs, toMs, failed, errorText, exchange, kinds };
  return [
    { site: [component], sample },
    { site: [node, component], sample },
  ];
}

/** True if the request can be put down to sites of this cluster. A `neighbour` is another cluster. */
function isAttributable(exchange: Exchange): boolean {
  if (exchange.request.to.kind === 'neighbour' || isUninformative(exchange)) return false;
  // An error on a dashboard page does not reveal which component produced it.
  const { status = 0, author } = exchange.reading;
  const isErrorOfUnknownAuthor = status >= 500 && author === 'unknown';
  return !isErrorOfUnknownAuthor;
}

/** Returns a sample for each site that an HTTP request passed through, and decides at which of them it failed. */
function samplesBySite(exchange: Exchange, cluster: Cluster): readonly SiteSample[] {
  if (!isAttributable(exchange)) return [];
  const { request, path } = exchange;
  // This sample says whether the request was delivered to a node. If not, it failed at each site from the balancer to the node.
  const deliverySample = sampleOf(exchange, failsBeforeHandling(exchange));
  const node = path.find(({ kind }) => kind === 'node');
  // The balancer did not say which node it chose, so nothing is known about the sites behind it.
  if (node === undefined) return [{ site: [BALANCER], sample: deliverySample }];

  const balancerSites: readonly Site[] = request.to.kind === 'node' ? [] : [[BALANCER], [BALANCER, node]];
  const balancerSamples = balancerSites.map((site) => ({ site, sample: deliverySample }));
  // An internal error counts against the node only if MySQL cannot have caused it.
  const isNodeError = isInternalError(exchange) && !needsTokenLookup(request, cluster);
  const nodeSample = isNodeError ? sampleOf(exchange, true) : deliverySample;
  const dependencies = compact([tokenLookupOf(exchange, cluster), providerCallOf(exchange)]);
  const dependencySamples = dependencies.flatMap((dependency) => samplesOfDependency(exchange, node, dependency));
  return [...balancerSamples, { site: [node], sample: nodeSample }, ...dependencySamples];
}

/**
 * Sorts the requests of a run into one series for each site. A request appears in the series of every site that it passed through.
 *
 * @example A request with alice's token goes through the balancer to aisbf-2, and gets a 500 from that node. It counts as a success at the
 * balancer, on its link to aisbf-2 and at aisbf-2. It counts as a failure at MySQL and on the link from aisbf-2 to MySQL.
 */
export function groupRequestsBySite(observations: readonly Observation[], cluster: Cluster): readonly RequestSeries[] {
  // If the run cut a stream short while it was still delivering, that stream neither failed nor succeeded.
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
