import type { NodeAnswer } from './node-words.js';

/** What a cluster file is written from. Secrets are there by the name of their variable only. */
export interface InitAnswers {
  readonly name: string;
  readonly nodes: readonly NodeAnswer[];
  readonly entry?: { readonly url: string; readonly upstreamHeader?: string };
  /** Variable with a token that the nodes' configuration lists. */
  readonly globalToken?: string;
  readonly user?: UserAnswer;
  /** Variable with the address of the database. */
  readonly mysql?: string;
  readonly redis?: { readonly url: string; readonly cachePrefix?: string; readonly responsePrefix?: string };
  /** As the cluster file is to declare it: `env`, or an address in which a password is a `${NAME}`. */
  readonly proxy?: string;
  /** TLS settings of the nodes and the balancer, by address. */
  readonly tls?: Readonly<Record<string, TlsAnswer>>;
  /** Models that the apps really call. */
  readonly routes: readonly string[];
}

export interface TlsAnswer {
  /** The path as the cluster file names it. */
  readonly ca?: string;
  readonly serverName?: string;
}

export const isHttps = (url: string): boolean => /^https:/i.test(url);

export interface UserAnswer {
  readonly username: string;
  /** Variable with a token of that user. */
  readonly token: string;
  /** Left out: not known. */
  readonly role?: 'user' | 'admin';
  /** True: made for this tool, no app uses it. */
  readonly dedicated?: boolean;
}

/** `a, b` as words. */
export const wordsIn = (text: string): readonly string[] =>
  text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');

/** Every variable that the file will name. */
export const variablesOf = ({ globalToken, user, mysql, redis, proxy = '' }: InitAnswers): readonly string[] => [
  ...[globalToken, user?.token, mysql, redis?.url].filter((name) => name !== undefined),
  ...[...proxy.matchAll(/\$\{(\w+)\}/g)].flatMap(([, name]) => name ?? []),
];
