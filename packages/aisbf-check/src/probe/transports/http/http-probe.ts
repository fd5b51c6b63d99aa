import { hash } from 'node:crypto';
import type { Dispatcher } from 'undici';
import type { Cluster, ClusterNode } from '../../../cluster-file/cluster.js';
import { plainTimeouts, type Timeouts } from '../../../cluster-file/timeouts.js';
import { LISTED_FIELDS } from '../../../contracts/listed-fields.js';
import { destinationName } from '../../../model/key.js';
import type { HttpResponse, Outcome } from '../../../model/observation.js';
import type { Destination, HttpRequest } from '../../../model/probe-request.js';
import { withSecretsInRequest } from '../step-secrets.js';
import type { Tokens } from '../tokens.js';
import { classifyHttpError } from './classify-http.js';
import { CookieJars } from './cookie-jars.js';
import { Ended } from './deadline.js';
import { Deadlines } from './deadlines.js';
import { Dispatchers } from './dispatchers.js';
import type { Extension, WasStarvedFor } from './extendable-timer.js';
import type { HttpTarget } from './http-target.js';
import { pathBelow, placeOf } from './http-target.js';
import { type ProxyError, refusedForward } from './proxy-error.js';
import { forwardHeaders } from './proxy-route.js';
import { type Head, type Received, Transfer } from './transfer.js';

/** Linux takes every address of 127.0.0.0/8 for its own; others have only the first. */
const HAS_ALL_OF_LOOPBACK = process.platform === 'linux';

/**
 * Another address of this machine for a place on its loopback; undefined: the system's choice. Balancers that go by the client's network look at
 * the first three numbers of an address (`ip_hash` of nginx), so these differ, and in no order that such a sum could cancel out.
 */
export function sourceAddress({ url, route }: HttpTarget, nth: number | undefined): string | undefined {
  if (nth === undefined || route !== undefined || !HAS_ALL_OF_LOOPBACK || !/^127(\.\d+){3}$/.test(url.hostname)) return undefined;
  const [second = 0, third = 0] = hash('sha256', `client ${nth}`, 'buffer');
  return `127.${second}.${third}.${1 + (nth % 250)}`;
}

const MAX_NAME = 200;

function namesOf(node: ClusterNode): readonly string[] {
  const { host, hostname, port, protocol } = new URL(node.url);
  const withPort = port === '' ? `${hostname}:${protocol === 'https:' ? 443 : 80}` : host;
  return [node.id, host, withPort, ...(node.upstream === undefined ? [] : [node.upstream])];
}

/** Who answered, as the balancer's header has it. After a failover nginx lists all it tried: the last one answered. */
function servedBy(headers: Readonly<Record<string, string>>, cluster: Cluster): Pick<HttpResponse, 'servedBy'> {
  const raw = headers[cluster.entry?.upstreamHeader?.toLowerCase() ?? '']?.trim().slice(0, MAX_NAME);
  if (!raw) return {};
  const last = raw.split(',').at(-1)?.trim() ?? raw;
  const node = cluster.nodes.find((candidate) => namesOf(candidate).some((name) => name === raw || name === last));
  return { servedBy: { raw, ...(node ? { node: node.id } : {}) } };
}

/** Longest header value and most headers that are kept: odd servers send more than anybody wants to read. */
const MAX_VALUE = 2048;
const MAX_HEADERS = 64;

const cut = (text: string): string => (text.length > MAX_VALUE ? `${text.slice(0, MAX_VALUE)}…` : text);

/** Lower-case names, several values joined, bounded. */
function readHeaders(raw: Readonly<Record<string, string | readonly string[] | undefined>>): Record<string, string> {
  const kept: Record<string, string> = {};
  let left = MAX_HEADERS;
  for (const name of Object.keys(raw)) {
    if (left-- === 0) break;
    const value = raw[name];
    if (value !== undefined) kept[name.toLowerCase()] = cut(typeof value === 'string' ? value : value.join(', '));
  }
  return kept;
}

/** An outcome, and what was thrown where no answer came (for the decision whether to ask again). */
export interface Tried {
  readonly outcome: Outcome;
  readonly thrown?: unknown;
}

export interface HowToSend {
  /** For who cleans up: an interruption does not end it. */
  readonly anyway?: boolean;
  /** Left out: the limits of the cluster file. */
  readonly timeouts?: Timeouts;
  /** A shorter wait for the headers, for a target that has timed out before. */
  readonly headersTimeoutMs?: number | undefined;
  readonly extension?: Extension | undefined;
  /** In place of our own, which then goes into `x-aisbf-check`, so that logs can still tell probes from applications. */
  readonly userAgent?: string | undefined;
}

/** Asks nodes, the balancer and neighbours. Redirects are answers: none is followed, so no token goes to another origin. */
export class HttpProbe {
  readonly #dispatchers: Dispatchers;
  readonly #jars: CookieJars;
  readonly #deadlines: Deadlines;
  readonly #places = new Map<string, HttpTarget>();

  /**
   * @param signal ends what is under way
   * @param readWhole whether more than {@link LISTED_FIELDS} may be read of what is returned there
   * @param wasStarvedFor whether this machine was too busy for a reliable result for so many milliseconds: every limit is doubled then
   */
  constructor(
    readonly cluster: Cluster,
    readonly tokens: Tokens,
    readonly userAgent: string,
    signal: AbortSignal,
    readonly wasStarvedFor: WasStarvedFor = () => false,
    readonly readWhole: (path: string) => boolean = () => false,
  ) {
    this.#dispatchers = new Dispatchers(cluster.limits);
    this.#deadlines = new Deadlines(signal, wasStarvedFor);
    this.#jars = new CookieJars(tokens.redactor);
  }

  /**
   * Sends once. The answer is as it came: not yet redacted nor cut.
   *
   * @throws {NeedMissing}
   */
  async send(recorded: HttpRequest, traceparent: string, how: HowToSend = {}): Promise<Tried> {
    const request = withSecretsInRequest(recorded, this.tokens.redactor);
    const { anyway = false, timeouts = plainTimeouts(this.cluster.limits), headersTimeoutMs, extension, userAgent } = how;
    const headersWithinMs = Math.min(headersTimeoutMs ?? Number.POSITIVE_INFINITY, timeouts.headersTimeoutMs.ms);
    const place = this.#place(request.to);
    const headers = this.#headers(request, place, traceparent);
    if (userAgent !== undefined && request.headers?.['user-agent'] === undefined)
      Object.assign(headers, { 'user-agent': userAgent, 'x-aisbf-check': this.userAgent });
    const transfer = new Transfer(
      this.cluster.limits.maxBodyBytes,
      (head) => this.#learn(request, place, head),
      this.wasStarvedFor,
      this.#fieldsOf(request),
    );
    try {
      const dispatcher = await (request.fresh
        ? this.#dispatchers.single(place, sourceAddress(place, request.fromAddress))
        : this.#dispatchers.pool(place));
      const clear = this.#deadlines.start(transfer, timeouts.requestTimeoutMs.ms, anyway, extension);
      try {
        const options = this.#request(request, place, headers, timeouts.bodyTimeoutMs.ms);
        return { outcome: this.#outcomeOf(request, place, await transfer.over(dispatcher, options, headersWithinMs, extension)) };
      } finally {
        clear();
        if (request.fresh) await dispatcher.destroy();
      }
    } catch (thrown) {
      return { outcome: unanswered(thrown, transfer.headersSeen), thrown };
    }
  }

  #place(to: Destination): HttpTarget {
    const name = destinationName(to);
    const known = this.#places.get(name) ?? placeOf(to, this.cluster);
    this.#places.set(name, known);
    return known;
  }

  close(): Promise<void> {
    return this.#dispatchers.close();
  }

  #request(
    request: HttpRequest,
    place: HttpTarget,
    headers: Readonly<Record<string, string>>,
    bodyTimeout: number,
  ): Dispatcher.DispatchOptions {
    return {
      origin: place.origin,
      path: place.route?.kind === 'forward' ? `${place.origin}${pathBelow(place, request.path)}` : pathBelow(place, request.path),
      method: request.method,
      headers,
      reset: request.fresh ?? false,
      body: this.#body(request),
      bodyTimeout,
    };
  }

  /** As soon as the head is there, whatever comes of the body. */
  #learn({ jar }: HttpRequest, place: HttpTarget, { status, headers }: Head): void {
    if (ofProxy(place, { status, headers }) !== undefined) return;
    if (jar !== undefined) this.#jars.keep(jar, headers['set-cookie']);
    if (status >= 500) this.#dispatchers.retire(place);
  }

  #outcomeOf({ to }: HttpRequest, place: HttpTarget, { status, headers: raw, headersMs, body, arrivalsMs }: Received): Outcome {
    const refused = ofProxy(place, { status, headers: raw });
    if (refused !== undefined) return unanswered(refused, true);
    if (body.kind === 'too-large') {
      const { maxBodyBytes } = this.cluster.limits;
      const what = body.packed === true ? `${body.bytes} encoded bytes, decoded too many` : `${body.bytes} bytes had come, and no end`;
      const message = `${what} (status ${status}, limits.maxBodyBytes ${maxBodyBytes})`;
      return { kind: 'unanswered', class: 'too-large', message };
    }
    const headers = readHeaders(raw);
    const incomplete = body.kind === 'broken-off' ? { incomplete: true } : {};
    const isStream = headers['content-type']?.startsWith('text/event-stream') === true;
    const streamed = isStream ? { arrivalsMs } : {};
    const served = to.kind === 'balancer' ? servedBy(headers, this.cluster) : {};
    const whole = body.kind === 'whole' && body.whole !== undefined ? { whole: body.whole } : {};
    const undecodable = body.kind === 'whole' && body.undecodable ? { undecodable: true } : {};
    const response = { status, headers, body: body.text, truncated: false, ...whole, ...undecodable, headersMs };
    return { kind: 'answered', answer: { kind: 'http', ...response, ...incomplete, ...streamed, ...served } };
  }

  /** What is read of each item, where a listing is asked for and nobody but our own checks reads it. */
  #fieldsOf({ method, path, step }: HttpRequest): ReadonlySet<string> | undefined {
    return method !== 'GET' || step !== undefined || this.readWhole(path) ? undefined : LISTED_FIELDS;
  }

  #body({ body, form, rawBody, bodyBytes = 0 }: HttpRequest): string | Buffer | null {
    if (rawBody !== undefined)
      return Buffer.concat(rawBody.map((part) => (typeof part === 'string' ? Buffer.from(part) : Buffer.from(part.base64, 'base64'))));
    if (form !== undefined) return this.tokens.form(form);
    return body === undefined ? null : JSON.stringify(body).padEnd(bodyBytes);
  }

  #headers(request: HttpRequest, place: HttpTarget, traceparent: string): Record<string, string> {
    const token = this.tokens.bearer(request.bearer);
    const cookie = request.jar === undefined ? undefined : this.#jars.header(request.jar);
    // Encoding would cost time on both sides, and hide when the pieces of a stream were made.
    const headers: Record<string, string> = {
      traceparent,
      accept: request.form === undefined ? 'application/json' : 'text/html',
      'accept-encoding': 'identity',
      'user-agent': this.userAgent,
    };
    if (request.body !== undefined) headers['content-type'] = 'application/json';
    if (request.form !== undefined) headers['content-type'] = 'application/x-www-form-urlencoded';
    if (place.host !== undefined) headers.host = place.host;
    if (cookie !== undefined) headers.cookie = cookie;
    Object.assign(headers, request.headers);
    if (token !== undefined) headers.authorization = `Bearer ${token.reveal()}`;
    if (place.route?.kind === 'forward') Object.assign(headers, forwardHeaders(place.url, place.route.proxy));
    return headers;
  }
}

/** The answer of a proxy that was handed the request, where it is its own. */
const ofProxy = ({ route, origin }: HttpTarget, { status, headers }: Pick<Head, 'status' | 'headers'>): ProxyError | undefined =>
  route?.kind === 'forward' ? refusedForward(route.proxy, origin, status, readHeaders(headers)) : undefined;

function unanswered(thrown: unknown, headersSeen: boolean): Outcome {
  if (!(thrown instanceof Ended)) return { kind: 'unanswered', ...classifyHttpError(thrown) };
  if (thrown.why === 'interrupted') return { kind: 'unanswered', class: 'observer', message: thrown.message };
  return { kind: 'unanswered', class: headersSeen ? 'body-timeout' : 'headers-timeout', message: thrown.message };
}
