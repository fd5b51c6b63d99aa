import type { AcceptedDifference } from '../model/configuration-snapshot.js';
import type { Allowance } from '../model/effect.js';
import type { Reprieve } from '../model/reprieve.js';
import type { Secret } from '../model/secret.js';
import type { ShortForm, Spec } from '../model/spec.js';

/** TLS settings of one node or of the balancer; paths are resolved against the cluster file's folder. */
export interface Tls {
  readonly ca?: string;
  readonly serverName?: string;
  readonly cert?: string;
  readonly key?: string;
}

export interface ClusterNode {
  readonly id: string;
  /** Base address, without a trailing slash. */
  readonly url: string;
  /** Host header to send instead of the address's own. */
  readonly host?: string;
  readonly tls?: Tls;
  /** Present: declared to be drained, so it is not asked and its absence is no finding. */
  readonly drain?: Reprieve;
  /** True: the balancer may send it nothing for now. False: it has to. Left out: who knows. */
  readonly standby?: boolean;
  /** How many processes serve this address. If it is left out, several processes are a warning. */
  readonly workers?: number;
  /** The host MySQL sees this node connect from: a supporting fact only. */
  readonly mysqlHost?: string;
  /** How the balancer's header names this node, where that is neither its id nor its host:port. */
  readonly upstream?: string;
}

export interface Identity {
  readonly id: string;
  /** `global`: listed in the nodes' configuration. `user`: a row of the shared database. */
  readonly kind: 'global' | 'user';
  readonly username?: string;
  readonly scope?: 'api' | 'mcp' | 'both';
  readonly role?: 'user' | 'admin';
  /** True on the one identity made for this tool: rows are written and listings read for it only. */
  readonly harness?: boolean;
  readonly token: Secret;
}

/** An account of the dashboard, to be logged in to as a person does. In the cluster file an identity of kind `dashboard`. */
export interface DashboardAccount {
  readonly id: string;
  readonly username: string;
  readonly password: Secret;
}

export interface Entry {
  readonly url: string;
  /** True if the balancer keeps a dashboard session on the node that created it. */
  readonly stickySessions?: boolean;
  /** Response header that names the upstream that answered. */
  readonly upstreamHeader?: string;
  /** The largest request body that clients may send through it. */
  readonly maxBodyBytes?: number;
  readonly host?: string;
  readonly tls?: Tls;
}

export interface MysqlTarget {
  readonly url: Secret;
  readonly writeUrl?: Secret;
  /** An account with the nodes' own grants, to see what they see. */
  readonly nodesAccount?: Secret;
  /** True if the nodes keep their response cache in MySQL. */
  readonly responseCache?: boolean;
  /** Of every account; left out: no TLS. */
  readonly tls?: Tls;
}

export interface RedisTarget {
  readonly url: Secret;
  /** True: the variable that names `url` holds only a part of it, such as the password. */
  readonly isUrlComposed?: boolean;
  /** Left out: `rediss://` trusts the authorities of the system, `redis://` uses no TLS. */
  readonly tls?: Tls;
  readonly cachePrefix: string;
  readonly responsePrefix: string;
  /** True: nodes keep responses there. False: the response cache is off, or elsewhere. Left out: who knows. */
  readonly responseCache?: boolean;
  /** Longest life of a response-cache entry that is in order, in seconds. */
  readonly maxTtlSeconds: number;
}

/** Another environment on the same stores. */
export interface Neighbour {
  /** The environment's name, e.g. `staging`. */
  readonly name: string;
  readonly cachePrefix?: string;
  readonly responsePrefix?: string;
  /** One of its nodes and an identity to ask through, if we may; `model` is what to ask for, in either grammar. */
  readonly probe?: { readonly url: string; readonly tls?: Tls; readonly identity: Identity; readonly model: string };
}

export interface Expectation {
  /** HTTP status; default 200. */
  readonly status: number;
  /** Name of a contract schema, default `chat`. */
  readonly schema?: string;
  /** What the chat asks; default: to answer with one word. */
  readonly prompt?: string;
  /** Regular expression the answer's text must match. */
  readonly content?: string;
  /** Longest time to the whole answer, in milliseconds. */
  readonly maxLatencyMs?: number;
  /** Most that one answer may cost, in tokens of `usage.total_tokens`. */
  readonly maxTokens?: number;
  readonly streaming?: boolean;
}

export interface Route {
  readonly id: string;
  /** As written: `autoselect:chat-default` and `autoselect/chat-default` are the same. */
  readonly model: string;
  /** Ids of the identities whose apps call it. */
  readonly identities: readonly string[];
  /** True if the cluster file lists the identities, so each of them must be able to call the route. Otherwise one of them is enough. */
  readonly listsIdentities?: boolean;
  readonly expect: Expectation;
  /** How long to wait for one chat, in milliseconds. */
  readonly timeoutMs?: number;
  /** True sends the stream of `expect.streaming` even if it may put an Ollama provider into cooldown. */
  readonly forceStream?: boolean;
}

/** The declarative form of agreement: read `request` of every node, project, compare. */
export interface ConsistencyItem {
  readonly id: string;
  /** `GET /path`, with `{username}` filled from the identity. */
  readonly request: string;
  /** Identity id; left out: no token. */
  readonly as?: string;
  /** JMESPath; default: the whole body. */
  readonly project?: string;
  readonly expect: 'agree' | 'equal' | 'rows';
  readonly value?: unknown;
  readonly sql?: string;
}

export type TimeoutKey = 'headersTimeoutMs' | 'bodyTimeoutMs' | 'requestTimeoutMs';

export interface Limits {
  readonly connectTimeoutMs: number;
  readonly headersTimeoutMs: number;
  readonly bodyTimeoutMs: number;
  /** Whole time one request may take, connection to last byte. */
  readonly requestTimeoutMs: number;
  /** The time-outs that the cluster file sets. They also apply to chats, which otherwise have their own. Left out: all three apply. */
  readonly declaredTimeouts?: readonly TimeoutKey[];
  readonly maxBodyBytes: number;
  readonly perNode: number;
  readonly inAll: number;
  readonly storeTimeoutMs: number;
  /** Most keys one SCAN sweep looks at. */
  readonly maxScannedKeys: number;
  /** How far clocks of nodes and stores may be apart. */
  readonly maxClockSkewMs: number;
  /** A run that may spend observes the nodes at least so long. */
  readonly observeMs: number;
  /** Days that a certificate must hold still, or it is a warning. */
  readonly minCertificateDays: number;
}

/** How changes are held to arrive, and whether they may be made here at all. */
export interface Convergence {
  /** Every node shows a change so soon after it was made. */
  readonly withinSeconds: number;
  /** True: changes may be made here although the name of the environment means production. */
  readonly inProduction: boolean;
}

/** How often a client may ask, as the cluster is meant to count it. */
export interface RateLimit {
  /** Most requests of one token in a window. */
  readonly requests: number;
  readonly windowSeconds: number;
  /** `node`: each node counts for itself, so n nodes let n times as many through. `cluster`: all count together. */
  readonly counted: 'node' | 'cluster';
  /** Used for nothing else: its limit is spent. */
  readonly identity: Identity;
}

/** One HTTP proxy. */
export interface ProxyServer {
  /** Scheme, host and port; its credentials are not in it. */
  readonly url: string;
  /** `user:password` of it; left out: it is asked without. */
  readonly login?: Secret;
}

/** How probes over HTTP leave this machine. Without it they go directly, whatever the environment says. */
export interface ProxySetting {
  /** Who declared it: the cluster file, or whoever started the run. */
  readonly by: 'file' | 'option';
  /** Where its address comes from: it was written, or the environment's proxy variables were declared to hold. */
  readonly source: 'url' | 'env';
  /** For `http://` addresses; left out: they are reached directly. */
  readonly http?: ProxyServer;
  /** For `https://` addresses. */
  readonly https?: ProxyServer;
  /** Hosts that are reached directly, as NO_PROXY names them. */
  readonly noProxy: readonly string[];
}

/** The most that one run may take. */
export interface Budget {
  readonly requests?: number;
  readonly completions?: number;
  /** Tokens, as `usage.total_tokens` counts them. */
  readonly tokens?: number;
  /** Money, in whatever currency the price is written. */
  readonly cost?: number;
  /** Most that a million tokens cost on any route; `cost` is counted by it. */
  readonly costPerMillionTokens?: number;
}

/** Tolerates one finding. Every suspect must match. */
export interface Waiver extends Reprieve {
  readonly finding: string;
  readonly culprits: readonly string[];
}

/** Who is told of findings, by `aisbf-check nightly`. Addresses that let anyone write there are secrets. */
export interface Notify {
  /** An ongoing finding is told of again after so long. */
  readonly remindAfterHours: number;
  /** An incoming webhook of Slack. */
  readonly slack?: Secret;
  /** A webhook of a Teams workflow. */
  readonly teams?: Secret;
  /** Gets JSON, signed where there is a key. */
  readonly webhook?: { readonly url: Secret; readonly key?: Secret };
  readonly pagerduty?: { readonly routingKey: Secret; readonly url: string };
  readonly email?: { readonly smtp: Secret; readonly from: string; readonly to: readonly string[] };
  /** An issue for each finding: opened, commented, closed. */
  readonly github?: { readonly repository: string; readonly token: Secret; readonly api: string };
}

/** The cluster file, checked and resolved. Nothing in it is a secret's value but inside {@link Secret}. */
export interface Cluster {
  /** Where it is written, as the command line says; absent: where it is found without. */
  readonly file?: string;
  readonly name: string;
  /** The cluster's own environment name, default `production`. */
  readonly environment: string;
  readonly contract: 'auto' | 'aisbf-0.99' | 'playbook';
  /** A release such as `0.99.87` whose quirks hold; left out: found by asking. */
  readonly release?: string;
  /** False if authentication is disabled on every node, on purpose. */
  readonly authentication?: boolean;
  readonly entry?: Entry;
  readonly nodes: readonly ClusterNode[];
  readonly identities: readonly Identity[];
  /** Identities of kind `dashboard`; left out: none. */
  readonly dashboards?: readonly DashboardAccount[];
  readonly mysql?: MysqlTarget;
  readonly redis?: RedisTarget;
  /** Left out: probes go directly. */
  readonly proxy?: ProxySetting;
  readonly neighbours: readonly Neighbour[];
  /** Left out: nothing is promised of client rate limits. */
  readonly rateLimit?: RateLimit;
  readonly routes: readonly Route[];
  readonly consistency: readonly ConsistencyItem[];
  /** The specs of all files that the cluster file names. It is left out if the file has no `specs` key. */
  readonly specs?: readonly Spec[];
  /** Where the routes and consistency items are written. It is present whenever `specs` is. */
  readonly shortForms?: readonly ShortForm[];
  readonly limits: Limits;
  readonly allow: readonly Allowance[];
  /** Check ids that must be evaluated; left out: all that can pass with what is allowed. */
  readonly require?: readonly string[];
  readonly budget?: Budget;
  /** Left out: {@link DEFAULT_CONVERGENCE}. */
  readonly convergence?: Convergence;
  readonly waivers: readonly Waiver[];
  /** The differences that do not fail `gate --against`. It is absent if the file lacks the key. */
  readonly acceptedDifferences?: readonly AcceptedDifference[];
  /** Left out: no one. It is in no record. */
  readonly notify?: Notify;
}
