import { partition } from 'es-toolkit';
import { failuresIn, type Sample } from './sample.js';
import type { RequestSeries } from './series.js';

/** Fewer failures may be chance, wherever they occur. */
const MIN_FAILURES = 3;
/** A site is an outlier if it has this many times the failures of all its peers together. */
const OUTLIER_FACTOR = 10;

const everyRequest = (): boolean => true;
const isDirect = ({ exchange }: Sample): boolean => exchange?.request.to.kind === 'node';
/** Chats do not count against a node, because their provider may be at fault. */
const isNotChat = ({ exchange }: Sample): boolean => exchange?.request.chat === undefined;

const countFailures = (seriesList: readonly RequestSeries[], isCounted: (sample: Sample) => boolean): number =>
  seriesList.reduce((sum, { samples }) => sum + failuresIn(samples).filter(isCounted).length, 0);

/** A run sends few writes, so this many failed writes are enough. */
const MIN_FAILED_WRITES = 2;

/** Whether a store (MySQL or Redis) fails the commands that this tool sends straight to it. Such commands have no HTTP `exchange`. */
const failsDirectly = (store: RequestSeries): boolean =>
  countFailures([store], ({ exchange }) => exchange === undefined) >= MIN_FAILURES ||
  countFailures([store], ({ kinds }) => kinds.includes('writes')) >= MIN_FAILED_WRITES;

/** Returns the peer that has nearly all of the failures, if there is one. */
function outliersAmong(peers: readonly RequestSeries[], isCounted: (sample: Sample) => boolean): readonly RequestSeries[] {
  const total = countFailures(peers, isCounted);
  const isOutlier = (failures: number): boolean => failures >= MIN_FAILURES && failures >= OUTLIER_FACTOR * (total - failures);
  return peers.length < 2 ? [] : peers.filter((peer) => isOutlier(countFailures([peer], isCounted)));
}

/**
 * Returns the sites (components and links) at which failures originate. Other sites only pass failures on, as a balancer does for a node.
 * Providers get too few calls to be identified by counting.
 */
export function failureOriginsIn(allSeries: readonly RequestSeries[]): readonly RequestSeries[] {
  // `kinds` is one kind of component, such as `node`, or both ends of a link, such as `balancer,node`.
  const ofKind = (kinds: string): readonly RequestSeries[] => allSeries.filter(({ site }) => site.map(({ kind }) => kind).join() === kinds);
  const [failingStores, healthyStores] = partition(ofKind('store'), failsDirectly);
  const failingNodes = outliersAmong(ofKind('node'), (sample) => isDirect(sample) && isNotChat(sample));
  const isMysqlHealthy = healthyStores.some(({ site }) => site[0].id === 'mysql');
  // The link from a node to MySQL is a suspect only if MySQL and the nodes themselves are healthy.
  const storeLinks = isMysqlHealthy && failingNodes.length === 0 ? outliersAmong(ofKind('node,store'), isDirect) : [];
  // The balancer and its links are suspects only if no direct request to a node failed.
  const hasDirectFailures = countFailures(ofKind('node'), isDirect) > 0;
  const balancerFailures = hasDirectFailures ? 0 : countFailures(ofKind('balancer'), everyRequest);
  const upstreamLinks = outliersAmong(ofKind('balancer,node'), everyRequest).filter(
    ({ samples }) => failuresIn(samples).length === balancerFailures,
  );
  // The balancer itself is at fault only if no single link to a node explains all of its failures.
  const isBalancerAtFault = upstreamLinks.length === 0 && balancerFailures >= MIN_FAILURES;
  const balancerSites = isBalancerAtFault ? ofKind('balancer') : upstreamLinks;
  return [...failingStores, ...failingNodes, ...storeLinks, ...balancerSites];
}
