import { omitUndefined } from '../../../model/omit-undefined.js';
import { resolveName } from '../../../probe/transports/http/resolve.js';
import type { Io } from '../../process/io.js';
import { isHttps, type TlsAnswer, type UserAnswer } from '../answers.js';
import { draftCluster } from '../draft-cluster.js';
import { findTrust, type Handshake, handshakeWith } from '../trust.js';
import { type Get, withGet } from './http-get.js';
import type { BalancerSight, NodeSight, RedisSight, TokenSight, UserSight } from './observations.js';
import { lookAtBalancer, lookAtNode } from './public-endpoints.js';
import { keysIn } from './redis.js';
import { lookAtListings, lookAtToken, lookAtUserToken } from './tokens.js';

/** All that `init` sends. What needs a variable is only used where that is set. */
export interface Look {
  /** The TLS settings that `nodes` and `balancer` have found so far, by address. */
  readonly tls: Readonly<Record<string, TlsAnswer>>;
  nodes(urls: readonly string[]): Promise<readonly NodeSight[]>;
  balancer(url: string, nodes: readonly string[]): Promise<readonly BalancerSight[]>;
  /** Each node's response to a global token, with the models that it lists to it. */
  globalToken(variable: string, urls: readonly string[]): Promise<readonly TokenSight[]>;
  /** Each node's response to a user's token, on a path that names no listing. */
  userToken(user: UserAnswer, urls: readonly string[]): Promise<readonly TokenSight[]>;
  /** A user's own routes, of one node. Only for a dedicated test user, or by consent: the node keeps what that user has as it is now. */
  listings(user: UserAnswer, url: string): Promise<UserSight>;
  redisKeys(variable: string): Promise<RedisSight>;
}

const numbered = (urls: readonly string[]) => urls.map((url, index) => ({ id: `n${index + 1}`, url }));

async function addressesOf(url: string): Promise<readonly string[]> {
  const { hostname, port, protocol } = new URL(url);
  const { addresses } = await resolveName(hostname.replace(/^\[(.*)\]$/, '$1'));
  const ending = port === '' ? (protocol === 'https:' ? '443' : '80') : port;
  return addresses.map((address) => (address.includes(':') ? `[${address}]:${ending}` : `${address}:${ending}`));
}

export interface LookOptions {
  /** The path of the cluster file that will be written. */
  readonly file: string;
  /** The proxy as that file will declare it. */
  readonly proxy?: string;
  /** The files of `--ca`, as that file will name them. */
  readonly caFiles: readonly string[];
}

type Draft = Parameters<typeof draftCluster>[0];

/** Looks at a real cluster, with the values of variables that `env` has. */
export function lookAt(env: Io['env'], signal: AbortSignal, { file, proxy, caFiles }: LookOptions): Look {
  const tls: Record<string, TlsAnswer> = {};
  const draft = (answers: Draft) => draftCluster({ tls, ...answers, ...omitUndefined({ proxy }) }, env, file);
  /** Finds the TLS settings for all later requests to an address. Returns why its certificate is not accepted, if it is not. */
  const establishTrust = async (url: string): Promise<string | undefined> => {
    if (!isHttps(url)) return undefined;
    const handshake: Handshake = (settings) => handshakeWith(draft({ nodes: numbered([url]), tls: { [url]: settings } }), signal);
    const trust = await findTrust(handshake, caFiles);
    if (trust.tls !== undefined) tls[url] = trust.tls;
    return trust.problem;
  };
  const toEach = async <T>(
    urls: readonly string[],
    more: Omit<Draft, 'nodes'>,
    each: (get: Get, id: string, url: string) => Promise<T>,
  ): Promise<readonly T[]> => {
    if (urls.length === 0) return [];
    const nodes = numbered(urls);
    return withGet(draft({ nodes, ...more }), signal, (get) => Promise.all(nodes.map(({ id, url }) => each(get, id, url))));
  };
  return {
    tls,
    nodes: async (urls) => {
      const problems = await Promise.all(urls.map(establishTrust));
      const sights = await toEach(urls, {}, async (get, id, url) => lookAtNode(get, id, url, await addressesOf(url)));
      return sights.map((sight, index) => (problems[index] === undefined ? sight : { ...sight, problem: problems[index] }));
    },
    balancer: async (url, nodes) => {
      const problem = await establishTrust(url);
      if (problem !== undefined) return [{ headers: {}, problem }];
      return withGet(draft({ nodes: numbered(nodes), entry: { url } }), signal, (get) => lookAtBalancer(get, nodes.length));
    },
    globalToken: (globalToken, urls) => toEach(urls, { globalToken }, lookAtToken),
    userToken: (user, urls) => toEach(urls, { user }, (get, id, url) => lookAtUserToken(get, id, url, user)),
    listings: async (user, url) => {
      const [sight] = await toEach([url], { user }, (get, id) => lookAtListings(get, id, user));
      return sight ?? { problem: 'it was not sent', routes: [] };
    },
    redisKeys: (variable) => keysIn(draftCluster({ nodes: numbered(['http://node.invalid']), redis: { url: variable } }, env, file)),
  };
}
