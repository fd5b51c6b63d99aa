import type { ProbeRequest } from './probe-request.js';

/** Why no answer came, as the runner saw it. The first group is the target's answer and is never retried. */
export type ErrorClass =
  | 'refused'
  | 'reset'
  | 'closed'
  | 'connect-timeout'
  | 'headers-timeout'
  | 'body-timeout'
  | 'dns'
  | 'tls'
  | 'protocol'
  | 'too-large'
  | 'redirect'
  | 'unreachable'
  /* no connection: refused, no such name, no way there */
  | 'store-refused'
  /* the account or its password is not accepted */
  | 'store-rejected'
  /* the account lacks a right */
  | 'store-denied'
  /* one side wants TLS that the other does not, or the handshake failed */
  | 'store-tls'
  | 'store-unknown-database'
  /* it refuses for reasons of its own: loading, full */
  | 'store-unready'
  /* it takes no more connections, or no more of that account */
  | 'store-connection-limit'
  /* the statement waited for a lock that somebody else holds */
  | 'store-locked'
  /* it answers, and takes no writes */
  | 'store-read-only'
  | 'store-timeout'
  /* the statement or command itself failed */
  | 'store-error'
  /* the declared proxy, before anything reached the target */
  | 'proxy'
  /* our own fault: out of descriptors or local ports, name lookup failing for a moment */
  | 'observer';

/** What is wrong between us and the declared proxy, or between it and the target as it says. */
export type ProxyTrouble = 'unreachable' | 'credentials' | 'denied' | 'target-unreachable' | 'failed';

export interface HttpResponse {
  readonly kind: 'http';
  readonly status: number;
  /** Lower-case names; token-bearing ones removed. */
  readonly headers: Readonly<Record<string, string>>;
  /** Redacted, cut at the cap. */
  readonly body: string;
  readonly truncated: boolean;
  /** Of a long listing, of whose items only what checks read is in `body`: how long it was, and its SHA-256. */
  readonly whole?: { readonly bytes: number; readonly sha256: string };
  /** True where the body broke off before its announced end. */
  readonly incomplete?: boolean;
  /** True where the body is not encoded as its header says. */
  readonly undecodable?: boolean;
  /** Milliseconds to the response headers. */
  readonly headersMs: number;
  /** Of an event stream: when its pieces came, in milliseconds since it was sent; of very many the first ones and the last. */
  readonly arrivalsMs?: readonly number[];
  /** As the balancer's header names it, mapped to a node id where it can be. */
  readonly servedBy?: { readonly raw: string; readonly node?: string };
}

export type Row = { readonly [column: string]: string | number | null };

export interface SqlResponse {
  readonly kind: 'sql';
  readonly rows: readonly Row[];
  readonly affected?: number;
  /** Milliseconds between statement and result, on a connection that stood. */
  readonly tookMs?: number;
  /** Where a connection had to be opened for it: how long that took. */
  readonly connectMs?: number;
}

/** What became of small commands that were sent to a store during a run, one after the other. Times are milliseconds. */
export interface StoreWatch {
  /** How long it has been watched. */
  readonly forMs: number;
  readonly replies: number;
  readonly medianMs: number;
  /** Replies that took long: sent so long after the watch began, and for how much of it this process itself was blocked. */
  readonly late: readonly { readonly sentMs: number; readonly tookMs: number; readonly blockedMs: number }[];
  /** The first of its round trips, where one failed or came late. */
  readonly looks?: readonly (readonly [sentMs: number, tookMs: number, kind: 'pings' | 'reads' | 'writes', failed: boolean])[];
  /** How often it refused a connection or hung up, and what was said then. */
  readonly lost: { readonly times: number; readonly words: readonly string[] };
  /** Writes that were tried and refused, and the store's own words for it. */
  readonly writes: { readonly tried: number; readonly refused: number; readonly words: readonly string[] };
  /** Commands that the account may not send. */
  readonly denied: readonly string[];
  /** Canary keys that were written, and those that were gone before they expired: of the first ones, how long after they were written. */
  readonly canaries: { readonly written: number; readonly gone: number; readonly goneAfterMs: readonly number[] };
  /** What the store says of itself, at the beginning and now; left out where the account may not ask. */
  readonly said?: { readonly before: Readonly<Record<string, string>>; readonly now: Readonly<Record<string, string>> };
}

export interface RedisResponse {
  readonly kind: 'redis';
  readonly ttl?: number;
  readonly idleSeconds?: number;
  readonly keys?: readonly string[];
  readonly counts?: Readonly<Record<string, number>>;
  /** Keys that were not told apart. */
  readonly others?: number;
  /** Its clock, in milliseconds since the epoch. */
  readonly timeMs?: number;
  readonly watch?: StoreWatch;
  /** True where the sweep stopped at its bound. */
  readonly truncated?: boolean;
}

export interface Certificate {
  readonly subject: string;
  readonly issuer: string;
  /** As they stand in it: `DNS:ai.example`, `IP Address:10.0.0.1`. */
  readonly altNames: readonly string[];
  /** ISO 8601. */
  readonly validFrom: string;
  readonly validTo: string;
  /** SHA-256, in hexadecimal. */
  readonly fingerprint: string;
}

export interface TlsResponse {
  readonly kind: 'tls';
  /** As agreed on: `TLSv1.3`. */
  readonly protocol: string;
  /** The name that the certificate had to be for. */
  readonly serverName: string;
  /** Its own certificate first, then those that vouch for it, as far as they were sent or are trusted here. */
  readonly chain: readonly Certificate[];
  /** OpenSSL's name for why the chain is not trusted; absent: it is. */
  readonly untrusted?: string;
  /** Why the certificate is not for that name; absent: it is. */
  readonly wrongName?: string;
  /** The server asked for a client certificate, which it may or may not require. */
  readonly asksForCertificate?: true;
}

export interface BracketResponse {
  readonly kind: 'bracket';
  readonly before: readonly Outcome[];
  /** Keys of the stimuli; each has an observation of its own. */
  readonly stimuli: readonly string[];
  /** `atMs`: when it came, on the clock of {@link Observation}. */
  readonly meanwhile?: readonly { readonly outcome: Outcome; readonly satisfied: boolean; readonly atMs: number }[];
  readonly after: readonly { readonly outcome: Outcome; readonly satisfied: boolean; readonly waitedMs: number }[];
  /** Rows that the teardown found and deleted: the control that they were still there. */
  readonly removed?: number;
  /** Failures of setup or teardown, in words. */
  readonly problems: readonly string[];
}

/** One node (left out: the store itself) and one change. */
export interface Watched {
  readonly node?: string;
  /** Milliseconds after the change: when the first answer that shows it was asked for, and when it came. Absent: none did. */
  readonly shown?: { readonly askedMs: number; readonly cameMs: number };
  /** How often it was asked, and how long after the change for the last time. */
  readonly asked: number;
  readonly lastMs: number;
}

export interface ConvergenceResponse {
  readonly kind: 'convergence';
  /** As far as it came: the first that could not be made is the last. */
  readonly changes: readonly { readonly name: string; readonly made: Outcome; readonly watched: readonly Watched[] }[];
  /** Failures of teardown, in words. */
  readonly problems: readonly string[];
}

export type Response = HttpResponse | SqlResponse | RedisResponse | TlsResponse | BracketResponse | ConvergenceResponse;

export type WithheldBecause =
  | 'would-trip-cooldown'
  | 'effect-not-allowed'
  | 'budget'
  | 'need-missing'
  | 'interrupted'
  | 'known-slow'
  | 'not-asked';

export type Outcome =
  | { readonly kind: 'answered'; readonly answer: Response }
  | {
      readonly kind: 'unanswered';
      readonly class: ErrorClass;
      readonly message: string;
      /** Of MySQL: the server's own. */
      readonly errorNumber?: number;
      /** Of a store: the key of the cluster file that it was reached by, such as `mysql.writeUrl`. */
      readonly setting?: string;
      /** Of the class `proxy`: which one, without credentials, and what it lacks. */
      readonly proxy?: { readonly url: string; readonly trouble: ProxyTrouble };
    }
  /** Not sent at all. */
  | { readonly kind: 'withheld'; readonly because: WithheldBecause; readonly detail: string };

/** What a request waited for before it was sent, in milliseconds. */
export interface Waited {
  /** Others that must come before it. */
  readonly phaseMs: number;
  /** Others that must not be under way beside it. */
  readonly lockMs: number;
  /** Its turn among as many as may be under way at once. */
  readonly limitMs: number;
}

/** What it took to get a request past a firewall or a rate limit. */
export interface Admission {
  /** Sent in place of our own, which that place refuses. */
  readonly userAgent?: string;
  /** It was refused as one too many so many times, and sent again later. */
  readonly limited?: { readonly status: number; readonly by: 'node' | 'gateway'; readonly times: number };
}

/** A `GET /` that was sent to a node while a chat there was slow. It needs no store and no provider, so only a node that stands still delays it. */
export interface SideProbe {
  /** When it was sent, on the clock of {@link Observation}. */
  readonly atMs: number;
  /** How long it waited: for its response, or until the chat ended. */
  readonly waitedMs: number;
}

/** One request and what came of it. Never holds a token. */
export interface Observation {
  readonly question: ProbeRequest;
  readonly outcome: Outcome;
  readonly attempt: number;
  readonly round: number;
  /** Sent with the last attempt (W3C Trace Context), so that the request is found in a node's log. The trace is the run's. */
  readonly traceparent?: string;
  /** Left out: it was sent as soon as a test case wanted to know. */
  readonly waited?: Waited;
  readonly admission?: Admission;
  readonly sideProbe?: SideProbe;
  /** Wall clock, ISO 8601. */
  readonly at: string;
  /** Monotonic milliseconds since the run began. */
  readonly atMs: number;
  readonly durationMs: number;
}
