import type { RequestListener } from 'node:http';
import { LOOPBACK } from 'fake-aisbf/net';
import { send } from '../../support/send.js';
import type { Endpoint } from './endpoint.js';
import { type BalancerMiddleware, withMiddleware } from './hop.js';
import { badGateway, createHttpForwarder, sendError } from './http-proxy.js';
import { type ListeningServer, listenOnLoopback } from './http-server.js';
import type { Interceptable, Interceptor } from './interceptor.js';

export interface BalancerUpstream {
  readonly name: string;
  readonly endpoint: Endpoint;
}

export interface BalancerOptions {
  readonly upstreams: readonly BalancerUpstream[];
  /** The response header that names the upstream. By default there is none. */
  readonly header?: string;
}

/** An HTTP load balancer with strict round robin per request. It never retries on the next upstream. */
export interface Balancer extends Interceptable {
  readonly url: string;
  readonly port: number;
  setUpstreams(upstreams: readonly BalancerUpstream[]): void;
  setHeader(name: string | undefined): void;
  dropRequestHeader(name: string, on?: boolean): void;
  bufferResponses(on: boolean): void;
  interpose(hop: BalancerMiddleware | undefined, owner?: object): void;
  /**
   * Starts health checks, or stops them with `undefined`. The balancer requests the path from every upstream once a second, without
   * a token. An upstream that returns neither 2xx nor 3xx gets no traffic. Resolves after the first round of checks.
   */
  checkHealth(path: string | undefined): Promise<void>;
  /** Restores the initial upstreams and header, and undoes every other setting. */
  revert(): void;
  close(): Promise<void>;
}

const CHECK_INTERVAL_MS = 1000;
const CHECK_TIMEOUT_MS = 2000;

async function isHealthy({ endpoint }: BalancerUpstream, path: string): Promise<boolean> {
  try {
    const { status } = await send(`http://${endpoint.host}:${endpoint.port}${path}`, { timeoutMs: CHECK_TIMEOUT_MS });
    return status >= 200 && status < 400;
  } catch {
    return false;
  }
}

/** Starts a balancer on a free loopback port. It returns 502 if an upstream is unreachable or disconnects before it responds. */
export async function startBalancer(options: BalancerOptions): Promise<Balancer> {
  let upstreams = options.upstreams;
  let upstreamHeader = options.header;
  let requestCount = 0;
  let isBuffering = false;
  /** The upstreams that failed their last health check. */
  let ejected: readonly BalancerUpstream[] = [];
  let healthTimer: NodeJS.Timeout | undefined;
  /** Increases with each call of `checkHealth`, so that late results from an earlier call are ignored. */
  let currentGeneration = 0;
  const droppedHeaders = new Set<string>();
  const middlewareByOwner = new Map<object | undefined, BalancerMiddleware>();
  let listeningPort = 0;
  /** While an interceptor has the balancer's port, the balancer itself listens `behind` it. */
  let interception: { readonly interceptor: Interceptor; readonly behind: ListeningServer } | undefined;
  const forward = createHttpForwarder((response, error) => badGateway(response, `upstream cannot be reached: ${error.message}`));

  const balance: RequestListener = (request, response) => {
    const healthy = upstreams.filter((candidate) => !ejected.includes(candidate));
    const nextIndex = requestCount++ % Math.max(1, healthy.length);
    const upstream = healthy[nextIndex];
    if (upstream === undefined) {
      if (ejected.length === 0) return badGateway(response, 'no upstream');
      return sendError(response, 503, '503 Service Unavailable: no server is available to handle this request.\n');
    }
    if (upstreamHeader !== undefined) response.setHeader(upstreamHeader, upstream.name);
    for (const name of droppedHeaders) delete request.headers[name];
    return forward(response, { to: upstream.endpoint, held: isBuffering });
  };
  const getMiddlewares = (): readonly BalancerMiddleware[] => [...middlewareByOwner.values()];
  const getPort = (): number => interception?.behind.port ?? listeningPort;
  const listener = withMiddleware(balance, getMiddlewares, getPort);
  const { port, close } = await listenOnLoopback((request, response) => {
    if (interception === undefined) listener(request, response);
    else interception.interceptor(request, response, () => ({ host: LOOPBACK, port: getPort() }));
  });
  listeningPort = port;

  async function runHealthChecks(path: string, generation: number): Promise<void> {
    const checked = upstreams;
    const isHealthyByIndex = await Promise.all(checked.map((upstream) => isHealthy(upstream, path)));
    // The health checks were stopped or restarted in the meantime.
    if (generation !== currentGeneration) return;
    ejected = checked.filter((_upstream, index) => isHealthyByIndex[index] === false);
  }

  async function checkHealth(path: string | undefined): Promise<void> {
    clearInterval(healthTimer);
    ejected = [];
    currentGeneration += 1;
    const generation = currentGeneration;
    if (path === undefined) return;
    await runHealthChecks(path, generation);
    if (generation !== currentGeneration) return;
    healthTimer = setInterval(() => void runHealthChecks(path, generation), CHECK_INTERVAL_MS).unref();
  }

  return {
    url: `http://${LOOPBACK}:${port}`,
    port,
    setUpstreams(list) {
      upstreams = list;
    },
    setHeader(name) {
      upstreamHeader = name;
    },
    dropRequestHeader(name, on = true) {
      if (on) droppedHeaders.add(name.toLowerCase());
      else droppedHeaders.delete(name.toLowerCase());
    },
    bufferResponses(on) {
      isBuffering = on;
    },
    interpose(middleware, owner) {
      if (middleware === undefined) middlewareByOwner.delete(owner);
      else middlewareByOwner.set(owner, middleware);
    },
    async intercept(interceptor) {
      const behind = await listenOnLoopback(listener);
      interception = { interceptor, behind };
      return async () => {
        if (interception?.behind === behind) interception = undefined;
        await behind.close();
      };
    },
    checkHealth,
    revert() {
      middlewareByOwner.clear();
      void checkHealth(undefined);
      upstreams = options.upstreams;
      upstreamHeader = options.header;
      isBuffering = false;
      droppedHeaders.clear();
    },
    async close() {
      clearInterval(healthTimer);
      await Promise.all([close(), interception?.behind.close()]);
    },
  };
}
