import { omitUndefined } from '../../model/omit-undefined.js';
import type { InitAnswers, UserAnswer } from './answers.js';
import type { ClusterDiscovery } from './discovery/discover-cluster.js';
import type { DiscoveredNode, TokenResult, UserListing } from './discovery/observations.js';
import { balancerProblem, countWithNoun, nodeLine, tokenLine, upstreamLine } from './messages.js';
import { type EnteredNode, parseNodeList } from './node-list.js';
import { proposeIds } from './propose-ids.js';
import { proposePrefixes, solePrefixOrHint } from './propose-prefixes.js';
import { proposeRole } from './propose-role.js';
import { isCallable, proposeRoutes, routesToWrite } from './propose-routes.js';
import { balancerNamesByUrl, isFullyMatched, proposeUpstream, type UpstreamProposal, upstreamValue } from './propose-upstream.js';

/** The validated options of `init --from`, which works without a dialog. */
export interface DiscoveryInput {
  readonly from: readonly string[];
  readonly name?: string;
  /** The URL of the load balancer. */
  readonly entry?: string;
  /** This field, `mysql` and `redis` hold the names of environment variables that are set. */
  readonly globalToken?: string;
  readonly user?: UserAnswer;
  /** True if the user's routes may be read even for a real user. The node then ignores changes to that user until it restarts. */
  readonly mayList: boolean;
  readonly mysql?: string;
  readonly redis?: string;
  readonly cachePrefix?: string;
  readonly responsePrefix?: string;
  /** If undefined, the routes that the nodes list are used. */
  readonly routes?: readonly string[];
}

/** Prints one line of progress: something was found, failed, or was skipped. */
export type ReportProgress = (kind: 'good' | 'bad' | 'left-out', text: string) => void;

interface Context {
  /** The command line options. */
  readonly given: DiscoveryInput;
  readonly discovery: ClusterDiscovery;
  readonly say: ReportProgress;
  readonly nodes: readonly DiscoveredNode[];
  /** The URLs of the nodes that responded as AISBF nodes. */
  readonly urls: readonly string[];
}

interface DiscoveredUser {
  readonly answer?: UserAnswer;
  readonly listing?: UserListing;
}

/** Probes the load balancer (`entry` in the cluster file), and looks for the response header in which it names the node (`upstream`). */
async function discoverBalancer({
  given,
  discovery,
  say,
  nodes,
}: Context): Promise<{ readonly entry?: InitAnswers['entry']; readonly upstream?: UpstreamProposal }> {
  const { entry: url } = given;
  if (url === undefined) {
    say('left-out', 'entry: no balancer was named. Add --entry URL to have balancer and nodes compared.');
    return {};
  }
  const nodeUrls = nodes.map((node) => node.url);
  const responses = await discovery.balancer(url, nodeUrls);
  const problem = balancerProblem(responses);
  if (problem !== undefined) say('bad', `balancer ${url}: ${problem}`);
  if (responses.every((response) => response.problem !== undefined)) return { entry: { url } };
  const [best] = proposeUpstream(nodes, responses);
  if (best !== undefined && isFullyMatched(best)) {
    say('good', `balancer ${url}: ${upstreamLine(best)}`);
    return { entry: { url, upstreamHeader: best.header }, upstream: best };
  }
  const why =
    best === undefined
      ? `no response header differs from node to node in ${countWithNoun(responses.length, 'response')}`
      : `${upstreamLine(best)}. Which node is which cannot be seen: add upstreamHeader: ${best.header}, and upstream: VALUE to each node`;
  say('left-out', `entry.upstreamHeader: ${why}.`);
  return { entry: { url } };
}

/** Gives each node an id, and the balancer's name for the node if the cluster file needs it. */
function namedNodes(entered: readonly EnteredNode[], upstream: UpstreamProposal | undefined): InitAnswers['nodes'] {
  const balancerNames = upstream === undefined ? new Map<string, string>() : balancerNamesByUrl(upstream);
  return proposeIds(entered, balancerNames).map((id, index) => {
    const url = entered[index]?.url ?? '';
    const value = upstreamValue({ id, url }, balancerNames.get(url));
    return { id, url, ...omitUndefined({ upstream: value }) };
  });
}

async function checkGlobalToken({ given, discovery, say, urls }: Context): Promise<readonly TokenResult[]> {
  if (given.globalToken === undefined) {
    say('left-out', 'global token: no variable was named. Add --token-env NAME.');
    return [];
  }
  if (urls.length === 0) {
    say('left-out', `global token $${given.globalToken}: no node could be reached to try it.`);
    return [];
  }
  const results = await discovery.globalToken(given.globalToken, urls);
  say(results.every(({ accepted }) => accepted) ? 'good' : 'bad', tokenLine(`global token $${given.globalToken}`, results));
  return results;
}

/** Reads a user's routes and role, if the options permit it. */
async function readUserRoutes(context: Context, user: UserAnswer, url: string): Promise<UserListing | undefined> {
  const { given, discovery, say, nodes } = context;
  if (user.dedicated !== true && !given.mayList) {
    say(
      'left-out',
      `routes and role of ${user.username}: reading them freezes ${user.username}'s configuration on a node until it restarts. Allow it with --list-user-routes, or with --dedicated-user if no app uses ${user.username}.`,
    );
    return undefined;
  }
  const listing = await discovery.listings(user, url);
  const node = nodes.find((candidate) => candidate.url === url);
  const role = proposeRole(listing, node);
  if (listing.problem !== undefined) say('bad', `routes of ${user.username}: ${listing.problem}`);
  else say('good', `${user.username}: role ${role ?? 'not shown'}, own routes: ${listing.routes.join(', ') || 'none'}`);
  return { routes: listing.routes, emptyRoutes: listing.emptyRoutes ?? [], ...omitUndefined({ role }) };
}

/** Tries the user's token on each node, and reads the user's routes from a node that accepts it. */
async function discoverUser(context: Context): Promise<DiscoveredUser> {
  const { given, discovery, say, urls } = context;
  if (given.user === undefined) {
    say(
      'left-out',
      'user: none was named. Only the token of a user shows which database a node uses: add --user NAME --user-token-env NAME.',
    );
    return {};
  }
  if (urls.length === 0) {
    say('left-out', `token of ${given.user.username} $${given.user.token}: no node could be reached to try it.`);
    return { answer: given.user };
  }
  const results = await discovery.userToken(given.user, urls);
  say(
    results.every(({ accepted }) => accepted) ? 'good' : 'bad',
    tokenLine(`token of ${given.user.username} $${given.user.token}`, results),
  );
  const accepting = results.find(({ accepted }) => accepted);
  const userListing = accepting === undefined ? undefined : await readUserRoutes(context, given.user, accepting.url);
  if (userListing === undefined) return { answer: given.user };
  return { answer: { ...given.user, ...omitUndefined({ role: userListing.role }) }, listing: userListing };
}

/** Infers the two key prefixes from the keys in Redis, unless options give them. Returns undefined if one stays unknown. */
async function discoverRedis({ given, discovery, say }: Context): Promise<InitAnswers['redis']> {
  if (given.redis === undefined) {
    say('left-out', 'redis: no variable was named. Add --redis-url-env NAME.');
    return undefined;
  }
  const scan = await discovery.redisKeys(given.redis);
  if (scan.problem !== undefined) say('bad', `redis $${given.redis}: ${scan.problem}`);
  const found = proposePrefixes(scan.keys);
  const cache = given.cachePrefix === undefined ? solePrefixOrHint('--cache-prefix', found.cache) : { prefix: given.cachePrefix };
  const response =
    given.responsePrefix === undefined ? solePrefixOrHint('--response-prefix', found.response) : { prefix: given.responsePrefix };
  // A wrong prefix is worse than none, because every node would then be reported as using another one.
  if (cache.prefix === undefined || response.prefix === undefined) {
    const reasons: string[] = [];
    if (cache.why !== undefined) reasons.push(`cachePrefix: ${cache.why}`);
    if (response.why !== undefined) reasons.push(`responsePrefix: ${response.why}`);
    say('left-out', `redis: ${reasons.join('; ')}.`);
    return undefined;
  }
  say('good', `redis: cachePrefix ${cache.prefix}, responsePrefix ${response.prefix}`);
  return { url: given.redis, cachePrefix: cache.prefix, responsePrefix: response.prefix };
}

/** Returns the routes (models) for the cluster file: those of `--routes`, or a selection of those that the nodes list. */
function chooseRoutes(
  { given, say, nodes }: Context,
  globalTokenResults: readonly TokenResult[],
  globalToken: string | undefined,
  discoveredUser: DiscoveredUser,
): readonly string[] {
  const reachable = nodes.filter(({ problem }) => problem === undefined);
  const proposals = proposeRoutes(reachable, globalTokenResults, discoveredUser.listing);
  const empty = proposals.filter(({ isEmpty }) => isEmpty).map(({ model }) => model);
  if (given.routes !== undefined) {
    for (const model of given.routes.filter((named) => empty.includes(named)))
      say('bad', `routes: ${model} has no members, so its chats fail. It is written because --routes names it.`);
    return given.routes;
  }
  const callable = proposals.filter(({ kind }) => isCallable(kind, globalToken, discoveredUser.answer));
  const chosen = routesToWrite(callable);
  if (chosen.length > 0) say('good', `routes: ${chosen.join(', ')}`);
  if (empty.length > 0) say('left-out', `routes without members: ${empty.join(', ')}.`);
  const unchosen = callable.filter(({ model, isEmpty }) => !chosen.includes(model) && !isEmpty);
  if (unchosen.length > 0)
    say(
      'left-out',
      `routes: ${countWithNoun(unchosen.length, 'model')} that a node lists (${unchosen.map(({ model }) => model).join(', ')}). Name those that apps call with --routes.`,
    );
  if (proposals.length > callable.length)
    say(
      'left-out',
      `routes: ${countWithNoun(proposals.length - callable.length, 'global route')}, which need a global token or a user of role admin. Name those that apps call with --routes.`,
    );
  return chosen;
}

/** Probes the cluster for `init --from`, and returns the values for its cluster file. */
export async function answersFromDiscovery(given: DiscoveryInput, discovery: ClusterDiscovery, say: ReportProgress): Promise<InitAnswers> {
  const entered = parseNodeList(given.from.join(' '));
  const nodes = await discovery.nodes(entered.map(({ url }) => url));
  for (const node of nodes) say(node.problem === undefined ? 'good' : 'bad', `node ${nodeLine(node)}`);
  const urls = nodes.filter(({ problem }) => problem === undefined).map(({ url }) => url);
  const context: Context = { given, discovery, say, nodes, urls };
  const { entry, upstream } = await discoverBalancer(context);
  const tokens = await checkGlobalToken(context);
  const discoveredUser = await discoverUser(context);
  if (given.mysql === undefined) say('left-out', 'mysql: no variable was named. Add --mysql-url-env NAME.');
  const cache = await discoverRedis(context);
  return {
    name: given.name ?? 'aisbf',
    nodes: namedNodes(entered, upstream),
    ...omitUndefined({ entry, globalToken: given.globalToken, user: discoveredUser.answer, mysql: given.mysql, redis: cache }),
    tls: discovery.tls,
    routes: chooseRoutes(context, tokens, given.globalToken, discoveredUser),
  };
}
