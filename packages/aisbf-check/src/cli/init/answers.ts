import { isProtectedAddress } from '../../cluster-file/no-proxy.js';
import type { NodeAnswer } from './node-list.js';

/** `init` writes a cluster file from these values. They include no secrets, only the names of environment variables that hold secrets. */
export interface InitAnswers {
  readonly name: string;
  readonly nodes: readonly NodeAnswer[];
  readonly entry?: { readonly url: string; readonly upstreamHeader?: string };
  /** The variable with a global token. */
  readonly globalToken?: string;
  readonly user?: UserAnswer;
  /** The variable with the MySQL URL. */
  readonly mysql?: string;
  /** Redis and its key prefixes. Here `url` is the name of the variable that holds the URL. */
  readonly redis?: { readonly url: string; readonly cachePrefix?: string; readonly responsePrefix?: string };
  /** The proxy as the cluster file will declare it: `env`, or a URL whose password is written as `${NAME}`. */
  readonly proxy?: string;
  /** TLS settings of the nodes and the balancer, by address. */
  readonly tls?: Readonly<Record<string, TlsAnswer>>;
  readonly routes: readonly string[];
  /** Absent if the default of `limits.chatsPerMinute` is kept. */
  readonly chatsPerMinute?: number;
  readonly readRotations?: true;
}

export interface TlsAnswer {
  /** The path of the CA file, as the cluster file will name it. */
  readonly ca?: string;
  readonly serverName?: string;
}

export const isHttps = (url: string): boolean => /^https:/i.test(url);

export interface UserAnswer {
  readonly username: string;
  /** The variable with a token of this user. */
  readonly token: string;
  /** Undefined if the role is unknown. */
  readonly role?: 'user' | 'admin';
  readonly dedicated?: boolean;
}

/** Over plain HTTP, a run reads the switches of rotations only with `readRotations`. */
export const hasPlainHttp = ({ nodes }: Pick<InitAnswers, 'nodes'>): boolean => nodes.some(({ url }) => !isProtectedAddress(url));

export const splitCommaList = (text: string): readonly string[] =>
  text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');

export function variablesOf({ globalToken, user, mysql, redis, proxy = '' }: InitAnswers): readonly string[] {
  const proxyVariables = [...proxy.matchAll(/\$\{(\w+)\}/g)].map(([, name]) => name);
  return [globalToken, user?.token, mysql, redis?.url, ...proxyVariables].filter((name) => name !== undefined);
}
