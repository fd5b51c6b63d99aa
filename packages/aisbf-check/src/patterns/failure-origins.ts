import { partition, sumBy } from 'es-toolkit';
import { failuresIn, type Sample } from './sample.js';
import type { RequestSeries } from './series.js';

// A site is a component, or the link from one component to another. A series holds the requests that passed through one site.
// One fault shows at several sites: if a node is down, requests fail at the node, on the link to it, and at the balancer.

/** Fewer failures may be chance, wherever they occur. */
const MIN_FAILURES = 3;
/** A run sends few writes, so this many failed writes are enough. */
const MIN_FAILED_WRITES = 2;
/** A site is an outlier if it has this many times the failures of all its peers together. */
const OUTLIER_FACTOR = 10;

type SampleFilter = (sample: Sample) => boolean;

const anyRequest: SampleFilter = () => true;
const bypassesBalancer: SampleFilter = ({ exchange }) => exchange?.request.to.kind === 'node';
const isChat: SampleFilter = ({ exchange }) => exchange?.request.chat !== undefined;

function countFailures(seriesList: readonly RequestSeries[], isCounted: SampleFilter): number {
  return sumBy(seriesList, ({ samples }) => failuresIn(samples).filter(isCounted).length);
}

/** Selects the series of one kind of component, such as `node`, or of one kind of link, such as `balancer,node`. */
function seriesAt(allSeries: readonly RequestSeries[], wanted: string): readonly RequestSeries[] {
  return allSeries.filter(({ site }) => {
    const kinds = site.map(({ kind }) => kind);
    return kinds.join() === wanted;
  });
}

/** True if a store (MySQL or Redis) fails the commands that this tool sends straight to it. Such commands have no HTTP `exchange`. */
function failsOwnCommands(store: RequestSeries): boolean {
  const failedCommands = countFailures([store], ({ exchange }) => exchange === undefined);
  const failedWrites = countFailures([store], ({ kinds }) => kinds.includes('writes'));
  return failedCommands >= MIN_FAILURES || failedWrites >= MIN_FAILED_WRITES;
}

/**
 * Returns the one among several peers that has nearly all of their failures, if there is one.
 *
 * @example With 20, 1 and 1 failures, the first is an outlier. With 20, 2 and 1, none is.
 */
function outliersAmong(peers: readonly RequestSeries[], isCounted: SampleFilter): readonly RequestSeries[] {
  if (peers.length < 2) return [];
  const total = countFailures(peers, isCounted);
  return peers.filter((peer) => {
    const own = countFailures([peer], isCounted);
    return own >= MIN_FAILURES && own >= OUTLIER_FACTOR * (total - own);
  });
}

/** Decides whether the balancer's failures begin on its link to one node, at the balancer itself, or at neither. */
function originsAtBalancer(allSeries: readonly RequestSeries[]): readonly RequestSeries[] {
  // If a node also fails without the balancer, the balancer may only be passing that on.
  if (countFailures(seriesAt(allSeries, 'node'), bypassesBalancer) > 0) return [];
  const balancer = seriesAt(allSeries, 'balancer');
  const balancerFailures = countFailures(balancer, anyRequest);
  // A link is blamed only if it has every failure of the balancer. As an outlier, it also has enough failures and a healthy peer.
  const outlierLinks = outliersAmong(seriesAt(allSeries, 'balancer,node'), anyRequest);
  const linksWithAllFailures = outlierLinks.filter((link) => countFailures([link], anyRequest) === balancerFailures);
  if (linksWithAllFailures.length > 0) return linksWithAllFailures;
  return balancerFailures >= MIN_FAILURES ? balancer : [];
}

/**
 * Returns the series of the sites at which failures begin, and leaves out the sites that only pass failures on.
 * It never names a provider, because providers get too few calls to be identified by counting.
 *
 * @example aisbf-2 fails 9 token look-ups in MySQL. The other nodes fail none, and MySQL responds to this tool. The origin is the link
 * from aisbf-2 to MySQL.
 */
export function failureOriginsIn(allSeries: readonly RequestSeries[]): readonly RequestSeries[] {
  const [failingStores, healthyStores] = partition(seriesAt(allSeries, 'store'), failsOwnCommands);
  // Chats do not count against a node, because their provider may be at fault.
  const failingNodes = outliersAmong(seriesAt(allSeries, 'node'), (sample) => bypassesBalancer(sample) && !isChat(sample));
  // The link from a node to MySQL is a suspect only if both ends are healthy. There is no series for the link from a node to Redis.
  const isMysqlHealthy = healthyStores.some(({ site }) => site[0].id === 'mysql');
  const areBothEndsHealthy = isMysqlHealthy && failingNodes.length === 0;
  const failingStoreLinks = areBothEndsHealthy ? outliersAmong(seriesAt(allSeries, 'node,store'), bypassesBalancer) : [];
  return [...failingStores, ...failingNodes, ...failingStoreLinks, ...originsAtBalancer(allSeries)];
}
