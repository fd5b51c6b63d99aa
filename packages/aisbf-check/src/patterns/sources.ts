import { partition } from 'es-toolkit';
import { failuresIn, type Sample } from './sample.js';
import type { Series } from './series.js';

/** Fewer failures may be chance, wherever they occur. */
const MIN_FAILURES = 3;
/** A site is an outlier if it has this many times the failures of all its peers together. */
const OUTLIER_FACTOR = 10;

const isDirect = ({ exchange }: Sample): boolean => exchange?.request.to.kind === 'node';
/** Chats do not count against a node, because their provider may be at fault. */
const isRead = ({ exchange }: Sample): boolean => exchange?.request.chat === undefined;

const countFailures = (seriesList: readonly Series[], isCounted: (sample: Sample) => boolean): number =>
  seriesList.reduce((sum, { samples }) => sum + failuresIn(samples).filter(isCounted).length, 0);

/** Whether our own commands to the store fail. They have no HTTP exchange. A run sends few writes, so 2 failed writes are enough. */
const failsDirectly = (store: Series): boolean =>
  countFailures([store], ({ exchange }) => exchange === undefined) >= MIN_FAILURES ||
  countFailures([store], ({ kinds }) => kinds.includes('writes')) > 1;

/** Returns the peer that has nearly all of the failures, if there is one. */
function outliersAmong(peers: readonly Series[], isCounted: (sample: Sample) => boolean): readonly Series[] {
  const total = countFailures(peers, isCounted);
  const isOutlier = (failures: number): boolean => failures >= MIN_FAILURES && failures >= OUTLIER_FACTOR * (total - failures);
  return peers.length < 2 ? [] : peers.filter((peer) => isOutlier(countFailures([peer], isCounted)));
}

/**
 * Returns the sites (components and links) at which failures originate. Other sites only pass failures on, as a balancer does for a node.
 * Providers get too few calls to be identified by counting.
 */
export function sourcesIn(allSeries: readonly Series[]): readonly Series[] {
  // A link has two kinds, such as `balancer,node`.
  const ofKind = (kinds: string): readonly Series[] => allSeries.filter(({ site }) => site.map(({ kind }) => kind).join() === kinds);
  const [failingStores, healthyStores] = partition(ofKind('store'), failsDirectly);
  const nodes = outliersAmong(ofKind('node'), (sample) => isDirect(sample) && isRead(sample));
  const isMysqlHealthy = healthyStores.some(({ site }) => site[0].id === 'mysql');
  const storeLinks = isMysqlHealthy && nodes.length === 0 ? outliersAmong(ofKind('node,store'), isDirect) : [];
  // The balancer and its links are suspects only if no direct request to a node failed.
  const balancerFailures = countFailures(ofKind('node'), isDirect) > 0 ? 0 : countFailures(ofKind('balancer'), () => true);
  const upstreamLinks = outliersAmong(ofKind('balancer,node'), () => true).filter(
    ({ samples }) => failuresIn(samples).length === balancerFailures,
  );
  const balancerSites = upstreamLinks.length > 0 || balancerFailures < MIN_FAILURES ? upstreamLinks : ofKind('balancer');
  return [...failingStores, ...nodes, ...storeLinks, ...balancerSites];
}
