import { hostOf } from '../../cluster-file/dns-names.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { InitAnswers, UserAnswer } from './answers.js';
import type { ClusterDiscovery } from './discovery/discover-cluster.js';
import type { DiscoveredNode, TokenResult, UserListing } from './discovery/observations.js';
import { isUserToken } from './discovery/tokens.js';
import { machineCountOf } from './dns-entries.js';
import { balancerProblem, countWithNoun, nodeLine, tokenLine, upstreamLine } from './messages.js';
import { type EnteredNode, parseNodeList } from './node-list.js';
import { proposeIds } from './propose-ids.js';
import { proposePrefixes, solePrefixOrHint } from './propose-prefixes.js';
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
    report('left-out', 'entry: no balancer was named. Add --entry URL to have balancer and nodes compared.');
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
      ? `no response header differs from node to node in ${countWithNoun(responses.length, 'response')}`
      : `${upstreamLine(best)}. It does not identify the nodes: add upstreamHeader: ${best.header}, and upstream: VALUE to each node`;
  report('left-out', `entry.upstreamHeader: ${why}.`);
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
    report('left-out', 'global token: no variable was named. Add --token-env NAME.');
    return [];
  }
  if (reachableUrls.length === 0) {
    report('left-out', `global token $${options.globalToken}: no node could be reached to try it.`);
    return [];
  }
  const results = await discovery.globalToken(options.globalToken, reachableUrls);
  if (isUserToken(results)) {
    const advice = `Write --user NAME --user-token-env ${options.globalToken}`;
    report('bad', `global token $${options.globalToken} is not written: this is a user's token. ${advice}.`);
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
      `routes and role of ${user.username}: reading them freezes ${user.username}'s configuration on a node until it restarts. Allow it with --list-user-routes, or with --dedicated-user if no app uses ${user.username}.`,
    );
    return undefined;
  }
  const listing = await discovery.listings(user, url);
  const node = nodes.find((candidate) => candidate.url === url);
  const role = proposeRole(listing, node);
  if (listing.problem !== undefined) report('bad', `routes of ${user.username}: ${listing.problem}`);
  else report('good', `${user.username}: role ${role ?? 'not shown'}, own routes: ${listing.routes.join(', ') || 'none'}`);
  return { routes: listing.routes, emptyRoutes: listing.emptyRoutes ?? [], ...omitUndefined({ role }) };
}

async function discoverUser(context: Context): Promise<DiscoveredUser> {
  const { options, discovery, report, reachableUrls } = context;
  if (options.user === undefined) {
    report(
      'left-out',
      'user: none was named. Only the token of a user shows which database a node uses: add --user NAME --user-token-env NAME.',
    );
    return {};
  }
  if (reachableUrls.length === 0) {
    report('left-out', `token of ${options.user.username} $${options.user.token}: no node could be reached to try it.`);
    return { answer: options.user };
  }
  const results = await discovery.userToken(options.user, reachableUrls);
  report(
    results.every(({ accepted }) => accepted) ? 'good' : 'bad',
    tokenLine(`token of ${options.user.username} $${options.user.token}`, results),
  );
  const accepting = results.find(({ accepted }) => accepted);
  const userListing = accepting === undefined ? undefined : await readUserRoutes(context, options.user, accepting.url);
  if (userListing === undefined) return { answer: options.user };
  return { answer: { ...options.user, ...omitUndefined({ role: userListing.role }) }, listing: userListing };
}

async function discoverRedis({ options, discovery, report }: Context): Promise<InitAnswers['redis']> {
  if (options.redis === undefined) {
    report('left-out', 'redis: no variable was named. Add --redis-url-env NAME.');
    return undefined;
  }
  const scan = await discovery.redisKeys(options.redis);
  if (scan.problem !== undefined) report('bad', `redis $${options.redis}: ${scan.problem}`);
  const found = proposePrefixes(scan.keys);
  const cache = options.cachePrefix === undefined ? solePrefixOrHint('--cache-prefix', found.cache) : { prefix: options.cachePrefix };
  const response =
    options.responsePrefix === undefined ? solePrefixOrHint('--response-prefix', found.response) : { prefix: options.responsePrefix };
  // A wrong prefix is worse than none, because a diagnosis would then report that every node uses the wrong prefix.
  if (cache.prefix === undefined || response.prefix === undefined) {
    const reasons: string[] = [];
    if (cache.why !== undefined) reasons.push(`cachePrefix: ${cache.why}`);
    if (response.why !== undefined) reasons.push(`responsePrefix: ${response.why}`);
    report('left-out', `redis: ${reasons.join('; ')}.`);
    return undefined;
  }
  report('good', `redis: cachePrefix ${cache.prefix}, responsePrefix ${response.prefix}`);
  return { url: options.redis, cachePrefix: cache.prefix, responsePrefix: response.prefix };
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
    for (const model of options.routes.filter((route) => emptyRoutes.includes(route)))
      report('bad', `routes: ${model} has no members, so its chats fail. It is written because --routes names it.`);
    return options.routes;
  }
  const callable = proposals.filter(({ kind }) => isCallable(kind, globalToken, discoveredUser.answer));
  const chosen = routesToWrite(callable);
  if (chosen.length > 0) report('good', `routes: ${chosen.join(', ')}`);
  if (emptyRoutes.length > 0) report('left-out', `routes without members: ${emptyRoutes.join(', ')}.`);
  const unchosen = callable.filter(({ model, isEmpty }) => !chosen.includes(model) && !isEmpty);
  if (unchosen.length > 0)
    report(
      'left-out',
      `routes: ${countWithNoun(unchosen.length, 'model')} that a node lists (${unchosen.map(({ model }) => model).join(', ')}). Name those that apps call with --routes.`,
    );
  if (proposals.length > callable.length)
    report(
      'left-out',
      `routes: ${countWithNoun(proposals.length - callable.length, 'global route')}, which need a global token or a user of role admin. Name those that apps call with --routes.`,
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
      report('good', `${hostOf(url)} has ${count} addresses: a dns entry tests each as a node. One of them was tried.`);
  }
  const reachableUrls = nodes.filter(({ problem }) => problem === undefined).map(({ url }) => url);
  const context: Context = { options, discovery, report, nodes, reachableUrls };
  const { entry, upstream } = await discoverBalancer(context);
  const globalTokenResults = await checkGlobalToken(context);
  const globalToken = isUserToken(globalTokenResults) ? undefined : options.globalToken;
  const discoveredUser = await discoverUser(context);
  if (options.mysql === undefined) report('left-out', 'mysql: no variable was named. Add --mysql-url-env NAME.');
  const redis = await discoverRedis(context);
  return {
    name: options.name ?? 'aisbf',
    nodes: namedNodes(entered, upstream),
    ...omitUndefined({ entry, globalToken, user: discoveredUser.answer, mysql: options.mysql, redis }),
    tls: discovery.tls,
    routes: chooseRoutes(context, globalTokenResults, globalToken, discoveredUser),
  };
}
