import { hostOf } from '../../cluster-file/dns-names.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { plural } from '../../model/plural.js';
import type { InitAnswers, UserAnswer } from './answers.js';
import { hasPlainHttp } from './answers.js';
import type { ClusterDiscovery } from './discovery/discover-cluster.js';
import type { DiscoveredNode, TokenResult, UserListing } from './discovery/observations.js';
import { isUserToken } from './discovery/tokens.js';
import { machineCountOf } from './dns-entries.js';
import {
  balancerProblem,
  NO_GLOBAL_TOKEN,
  nodeLine,
  quotedList,
  tokenLine,
  UNCOMMENT_READ_ROTATIONS,
  upstreamLine,
  userLine,
} from './messages.js';
import { type EnteredNode, parseNodeList } from './node-list.js';
import { proposeIds } from './propose-ids.js';
import { prefixDoubt, proposePrefixes } from './propose-prefixes.js';
import { proposeRole } from './propose-role.js';
import { isCallable, proposeRoutes, routesToWrite } from './propose-routes.js';
import { balancerNamesByUrl, isFullyMatched, proposeUpstream, type UpstreamProposal, upstreamValue } from './propose-upstream.js';

export interface DiscoveryInput {
  /** The addresses of the nodes, each as `URL` or `NAME=URL`. */
  readonly from: readonly string[];
  readonly name?: string;
  readonly entry?: string;
  /** The name of the environment variable with a global token. */
  readonly globalToken?: string;
  readonly user?: UserAnswer;
  /** True with `--list-user-routes`. Listing a user's routes makes the node ignore changes to that user until it restarts. */
  readonly mayList: boolean;
  /** The name of the environment variable with the MySQL URL. */
  readonly mysql?: string;
  /** The name of the environment variable with the Redis URL. */
  readonly redis?: string;
  readonly cachePrefix?: string;
  readonly responsePrefix?: string;
  /** If undefined, the routes that the nodes list are used. */
  readonly routes?: readonly string[];
}

export type ReportProgress = (kind: 'good' | 'bad' | 'left-out', text: string) => void;

interface Context {
  readonly options: DiscoveryInput;
  readonly discovery: ClusterDiscovery;
  readonly report: ReportProgress;
  readonly nodes: readonly DiscoveredNode[];
  readonly reachableUrls: readonly string[];
}

interface DiscoveredUser {
  readonly answer?: UserAnswer;
  readonly listing?: UserListing;
}

async function discoverBalancer({
  options,
  discovery,
  report,
  nodes,
}: Context): Promise<{ readonly entry?: InitAnswers['entry']; readonly upstream?: UpstreamProposal }> {
  const { entry } = options;
  if (entry === undefined) {
    report('left-out', 'The file has no load balancer. To compare it with the nodes, add --entry URL.');
    return {};
  }
  const nodeUrls = nodes.map((node) => node.url);
  const responses = await discovery.balancer(entry, nodeUrls);
  const problem = balancerProblem(responses);
  if (problem !== undefined) report('bad', `balancer ${entry}: ${problem}`);
  if (responses.every((response) => response.problem !== undefined)) return { entry: { url: entry } };
  const [best] = proposeUpstream(nodes, responses);
  if (best !== undefined && isFullyMatched(best)) {
    report('good', `balancer ${entry}: ${upstreamLine(best)}`);
    return { entry: { url: entry, upstreamHeader: best.header }, upstream: best };
  }
  const why =
    best === undefined
      ? `no response header differs from node to node in ${plural(responses.length, 'response')}`
      : `${upstreamLine(best)}. Please set entry.upstreamHeader to ${best.header}, and each node's upstream to its value`;
  report('left-out', `The balancer does not show which node responded: ${why}.`);
  return { entry: { url: entry } };
}

function namedNodes(entered: readonly EnteredNode[], upstream: UpstreamProposal | undefined): InitAnswers['nodes'] {
  const balancerNames = upstream === undefined ? new Map<string, string>() : balancerNamesByUrl(upstream);
  return proposeIds(entered, balancerNames).map((id, index) => {
    const { url = '', count } = entered[index] ?? {};
    const value = upstreamValue({ id, url }, balancerNames.get(url));
    return { id, url, ...omitUndefined({ upstream: value, count }) };
  });
}

async function checkGlobalToken({ options, discovery, report, reachableUrls }: Context): Promise<readonly TokenResult[]> {
  if (options.globalToken === undefined) {
    report('left-out', `${NO_GLOBAL_TOKEN} To use one, add --token-env VARIABLE.`);
    return [];
  }
  if (reachableUrls.length === 0) {
    report('left-out', `The global token in $${options.globalToken} was not tried, because no node is reachable.`);
    return [];
  }
  const results = await discovery.globalToken(options.globalToken, reachableUrls);
  if (isUserToken(results)) {
    const advice = `Please run init again with --force, and replace --token-env by --user NAME --user-token-env ${options.globalToken}`;
    report('bad', `Failed to use $${options.globalToken} as a global token: it belongs to a user, so the file omits it. ${advice}.`);
    return results;
  }
  report(results.every(({ accepted }) => accepted) ? 'good' : 'bad', tokenLine(`global token $${options.globalToken}`, results));
  return results;
}

async function readUserRoutes(context: Context, user: UserAnswer, url: string): Promise<UserListing | undefined> {
  const { options, discovery, report, nodes } = context;
  if (user.dedicated !== true && !options.mayList) {
    report(
      'left-out',
      `The own routes of "${user.username}" were not read, because the node would then ignore changes to that user until it restarts. To read them, add --list-user-routes, or --dedicated-user if no application has that user.`,
    );
    return undefined;
  }
  const listing = await discovery.listings(user, url);
  const node = nodes.find((candidate) => candidate.url === url);
  const role = proposeRole(listing, node);
  if (listing.problem !== undefined) report('bad', `routes of "${user.username}": ${listing.problem}`);
  else report('good', userLine(user.username, role, listing));
  return { routes: listing.routes, emptyRoutes: listing.emptyRoutes ?? [], ...omitUndefined({ role }) };
}

async function discoverUser(context: Context): Promise<DiscoveredUser> {
  const { options, discovery, report, reachableUrls } = context;
  if (options.user === undefined) {
    report(
      'left-out',
      "The file has no user. Only a user's token shows which database a node uses, so add --user NAME --user-token-env VARIABLE.",
    );
    return {};
  }
  if (reachableUrls.length === 0) {
    report('left-out', `The token of "${options.user.username}" was not tried, because no node is reachable.`);
    return { answer: options.user };
  }
  const results = await discovery.userToken(options.user, reachableUrls);
  report(
    results.every(({ accepted }) => accepted) ? 'good' : 'bad',
    tokenLine(`token of "${options.user.username}" in $${options.user.token}`, results),
  );
  const accepting = results.find(({ accepted }) => accepted);
  if (accepting === undefined) return { answer: options.user };
  const userListing = await readUserRoutes(context, options.user, accepting.url);
  if (userListing === undefined)
    return { answer: { ...options.user, ...omitUndefined({ role: await discovery.role(options.user, accepting.url) }) } };
  return { answer: { ...options.user, ...omitUndefined({ role: userListing.role }) }, listing: userListing };
}

async function discoverRedis({ options, discovery, report }: Context): Promise<InitAnswers['redis']> {
  if (options.redis === undefined) {
    report('left-out', 'The file has no Redis. To test the shared cache, add --redis-url-env VARIABLE.');
    return undefined;
  }
  const scan = await discovery.redisKeys(options.redis);
  if (scan.problem !== undefined) report('bad', `redis $${options.redis}: ${scan.problem}`);
  const found = proposePrefixes(scan.keys);
  function prefixOf(purpose: string, option: string, candidates: readonly string[]): string | undefined {
    const doubt = prefixDoubt(purpose, candidates);
    if (doubt === undefined) return candidates[0];
    report('left-out', `The file omits Redis, because ${doubt}. Please run init again with --force ${option} PREFIX.`);
    return undefined;
  }
  const cachePrefix = options.cachePrefix ?? prefixOf("the nodes' cache", '--cache-prefix', found.cache);
  const responsePrefix = options.responsePrefix ?? prefixOf('cached responses', '--response-prefix', found.response);
  // A wrong prefix is worse than none, because a diagnosis would then report that every node uses the wrong prefix.
  if (cachePrefix === undefined || responsePrefix === undefined) return undefined;
  report('good', `Redis has the cache prefix "${cachePrefix}" and the response prefix "${responsePrefix}"`);
  return { url: options.redis, cachePrefix, responsePrefix };
}

function chooseRoutes(
  { options, report, nodes }: Context,
  globalTokenResults: readonly TokenResult[],
  globalToken: string | undefined,
  discoveredUser: DiscoveredUser,
): readonly string[] {
  const reachable = nodes.filter(({ problem }) => problem === undefined);
  const proposals = proposeRoutes(reachable, globalTokenResults, discoveredUser.listing);
  const emptyRoutes = proposals.filter(({ isEmpty }) => isEmpty).map(({ model }) => model);
  if (options.routes !== undefined) {
    for (const model of options.routes.filter((route) => emptyRoutes.includes(route.replace(/^([\w-]+):/, '$1/'))))
      report('bad', `The route "${model}" has no members, so its chats fail. It is in the file because --routes names it.`);
    return options.routes;
  }
  const callable = proposals.filter(({ kind }) => isCallable(kind, globalToken, discoveredUser.answer));
  const chosen = routesToWrite(callable);
  if (chosen.length > 0) report('good', `routes: ${quotedList(chosen)}`);
  if (emptyRoutes.length > 0) report('left-out', `The file omits routes without members: ${quotedList(emptyRoutes)}.`);
  const unchosen = callable.filter(({ model, isEmpty }) => !chosen.includes(model) && !isEmpty);
  if (unchosen.length > 0)
    report(
      'left-out',
      `The nodes also list ${quotedList(unchosen.map(({ model }) => model))}. To test what your applications call, name it with --routes.`,
    );
  if (proposals.length > callable.length)
    report(
      'left-out',
      `The file omits ${plural(proposals.length - callable.length, 'global route')}, which only a global token or an admin may call. To test what your applications call, name it with --routes.`,
    );
  return chosen;
}

export async function answersFromDiscovery(
  options: DiscoveryInput,
  discovery: ClusterDiscovery,
  report: ReportProgress,
): Promise<InitAnswers> {
  const listed = parseNodeList(options.from.join(' '));
  const nodes = await discovery.nodes(listed.map(({ url }) => url));
  const counts = nodes.map(machineCountOf);
  const entered: readonly EnteredNode[] = listed.map((node, index) => ({ ...node, ...omitUndefined({ count: counts[index] }) }));
  for (const node of nodes) report(node.problem === undefined ? 'good' : 'bad', `node ${nodeLine(node)}`);
  for (const { url, count } of entered) {
    if (count !== undefined)
      report(
        'good',
        `${hostOf(url)} has ${count} addresses. The file gets a dns entry, so a run tests each as a node. Only one was tried now.`,
      );
  }
  const reachableUrls = nodes.filter(({ problem }) => problem === undefined).map(({ url }) => url);
  const context: Context = { options, discovery, report, nodes, reachableUrls };
  const { entry, upstream } = await discoverBalancer(context);
  const globalTokenResults = await checkGlobalToken(context);
  const globalToken = isUserToken(globalTokenResults) ? undefined : options.globalToken;
  if (hasPlainHttp({ nodes: namedNodes(entered, upstream) }) && (await discovery.canLock(reachableUrls, globalToken)))
    report('left-out', UNCOMMENT_READ_ROTATIONS);
  const discoveredUser = await discoverUser(context);
  if (options.mysql === undefined) report('left-out', 'The file has no MySQL. To test the shared database, add --mysql-url-env VARIABLE.');
  const redis = await discoverRedis(context);
  return {
    name: options.name ?? 'aisbf',
    nodes: namedNodes(entered, upstream),
    ...omitUndefined({ entry, globalToken, user: discoveredUser.answer, mysql: options.mysql, redis }),
    tls: discovery.tls,
    routes: chooseRoutes(context, globalTokenResults, globalToken, discoveredUser),
  };
}
