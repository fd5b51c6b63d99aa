import { sumBy } from 'es-toolkit';
import { hostOf, machinesAmong } from '../../../cluster-file/dns-names.js';
import { asIdentity, asNobody } from '../../../engine/probes/http.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { resolveName } from '../../../runner/transports/http/resolve.js';
import type { Io } from '../../process/io.js';
import { isHttps, type TlsAnswer, type UserAnswer } from '../answers.js';
import { draftCluster } from '../draft-cluster.js';
import { findTrust, type Handshake, handshakeWith } from '../trust.js';
import { type HttpGet, withHttpGet } from './http-get.js';
import type { BalancerResponse, DiscoveredNode, RedisScan, TokenResult, UserListing } from './observations.js';
import { canNodeLock, discoverNode, sampleBalancer } from './public-endpoints.js';
import { scanRedisKeys } from './redis.js';
import { readRole, readUserListing, tryGlobalToken, tryUserToken } from './tokens.js';

/** All requests that `init` sends to learn about a cluster. Each `variable` is the name of an environment variable, which must be set. */
export interface ClusterDiscovery {
  /** The TLS settings that `nodes` and `balancer` have found so far, by address. */
  readonly tls: Readonly<Record<string, TlsAnswer>>;
  nodes(urls: readonly string[]): Promise<readonly DiscoveredNode[]>;
  /** Sends enough requests through the load balancer to reach every node. */
  balancer(url: string, nodes: readonly string[]): Promise<readonly BalancerResponse[]>;
  globalToken(variable: string, urls: readonly string[]): Promise<readonly TokenResult[]>;
  /** True if the release of one of these nodes locks a provider after a denial. */
  canLock(urls: readonly string[], globalToken: string | undefined): Promise<boolean>;
  /** Tries a user's token on each node, with a request that does not read the user's configuration. */
  userToken(user: UserAnswer, urls: readonly string[]): Promise<readonly TokenResult[]>;
  /** Finds a user's role on one node, without a side effect. */
  role(user: UserAnswer, url: string): Promise<UserListing['role']>;
  /** Reads a user's routes from one node. As a side effect, the node ignores later changes to that user until it restarts. */
  listings(user: UserAnswer, url: string): Promise<UserListing>;
  redisKeys(variable: string): Promise<RedisScan>;
}

const withNumberedIds = (urls: readonly string[]) => urls.map((url, index) => ({ id: `n${index + 1}`, url }));

async function addressesOf(url: string): Promise<readonly string[]> {
  const { hostname, port, protocol } = new URL(url);
  const hostWithoutIpv6Brackets = hostname.replace(/^\[(.*)\]$/, '$1');
  const { addresses } = await resolveName(hostWithoutIpv6Brackets);
  const defaultPort = protocol === 'https:' ? '443' : '80';
  const effectivePort = port || defaultPort;
  return addresses.map((address) => (address.includes(':') ? `[${address}]:${effectivePort}` : `${address}:${effectivePort}`));
}

export interface DiscoveryOptions {
  readonly file: string;
  readonly proxy?: string;
  readonly caFiles: readonly string[];
}

type PartialAnswers = Parameters<typeof draftCluster>[0];

/** A cluster must have a node, even if only Redis is contacted. */
const UNUSED_NODE_URL = 'http://node.invalid';

export function createDiscovery(env: Io['env'], signal: AbortSignal, { file, proxy, caFiles }: DiscoveryOptions): ClusterDiscovery {
  const tls: Record<string, TlsAnswer> = {};
  const temporaryCluster = (answers: PartialAnswers) => draftCluster({ tls, ...answers, ...omitUndefined({ proxy }) }, env, file);
  /** Finds and stores the TLS settings for an address. Returns an error message if its certificate is not accepted. */
  const establishTrust = async (url: string): Promise<string | undefined> => {
    if (!isHttps(url)) return undefined;
    const handshake: Handshake = (settings) =>
      handshakeWith(temporaryCluster({ nodes: withNumberedIds([url]), tls: { [url]: settings } }), signal);
    const trust = await findTrust(handshake, caFiles);
    if (trust.tls !== undefined) tls[url] = trust.tls;
    return trust.problem;
  };
  const onEachNode = async <T>(
    urls: readonly string[],
    extraAnswers: Omit<PartialAnswers, 'nodes'>,
    probeNode: (get: HttpGet, id: string, url: string) => Promise<T>,
  ): Promise<readonly T[]> => {
    if (urls.length === 0) return [];
    const nodes = withNumberedIds(urls);
    return withHttpGet(temporaryCluster({ nodes, ...extraAnswers }), signal, (get) =>
      Promise.all(nodes.map(({ id, url }) => probeNode(get, id, url))),
    );
  };
  return {
    tls,
    nodes: async (urls) => {
      const problems = await Promise.all(urls.map(establishTrust));
      const discovered = await onEachNode(urls, {}, async (get, id, url) => discoverNode(get, id, url, await addressesOf(url)));
      return discovered.map((node, index) => (problems[index] === undefined ? node : { ...node, problem: problems[index] }));
    },
    balancer: async (url, nodes) => {
      const problem = await establishTrust(url);
      if (problem !== undefined) return [{ headers: {}, problem }];
      const machines = await Promise.all(nodes.map(async (node) => machinesAmong((await resolveName(hostOf(node))).addresses)));
      const nodeCount = sumBy(machines, ({ length }) => Math.max(1, length));
      return withHttpGet(temporaryCluster({ nodes: withNumberedIds(nodes), entry: { url } }), signal, (get) =>
        sampleBalancer(get, nodeCount),
      );
    },
    globalToken: (globalToken, urls) => onEachNode(urls, { globalToken }, tryGlobalToken),
    canLock: async (urls, variable) => {
      const globalToken = env[variable ?? ''] ? variable : undefined;
      const bearer = globalToken === undefined ? asNobody : asIdentity('ops');
      return (await onEachNode(urls, omitUndefined({ globalToken }), (get, id) => canNodeLock(get, id, bearer))).includes(true);
    },
    userToken: (user, urls) => onEachNode(urls, { user }, (get, id, url) => tryUserToken(get, id, url, user)),
    role: async (user, url) => (await onEachNode([url], { user }, (get, id) => readRole(get, id, user)))[0],
    listings: async (user, url) => {
      const [listing] = await onEachNode([url], { user }, (get, id) => readUserListing(get, id, url, user));
      return listing ?? { problem: 'it was not sent', routes: [] };
    },
    redisKeys: (variable) =>
      scanRedisKeys(draftCluster({ nodes: withNumberedIds([UNUSED_NODE_URL]), redis: { url: variable } }, env, file)),
  };
}
