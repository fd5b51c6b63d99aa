import type { ProviderState } from '../../../packages/fake-aisbf/src/upstreams/provider-state.js';
import { now } from '../clock.js';
import { type Fault, LATE_PROMPT, type Random, randomOf, type Shape } from './draw.js';
import { EventLoops } from './event-loops.js';
import { Faults } from './faults.js';
import { type Backends, type Cost, GLOBAL_TOKEN, openNode } from './nodes.js';

export const BALANCER_PORT = 8000;
const GATEWAY_TIMEOUT_MS = 60_000;
const PAUSE_PERIOD_MS = 3000;

export interface Call {
  readonly port: number;
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
}

/** A response and the time of its arrival, which is infinite if it never comes. */
export interface Reply {
  readonly atMs: number;
  /** The last event of a stream comes this much later than it otherwise would. */
  readonly lastEventMs?: number;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

export const gatewayError = (status: number, text: string, atMs: number): Reply => ({
  atMs,
  status,
  headers: { 'content-type': 'text/html', server: 'nginx' },
  text: `<html><head><title>${status} ${text}</title></head></html>`,
});

const within = (reply: Reply, limitMs: number): Reply => (reply.atMs > limitMs ? gatewayError(504, 'Gateway Time-out', limitMs) : reply);

/** In some clusters each node has a proxy whose limit suffices for any request alone, but not for the queue of a raised `perNode`. */
const sidecarTimeoutMsOf = ({ perNode, appShare, serialModels, chatMs, listingMs }: Shape): number =>
  perNode !== undefined && appShare === 0 && !serialModels ? Math.max(2.5 * chatMs, 1.5 * listingMs) + 5000 : Number.POSITIVE_INFINITY;

/** What the seams need of a simulated cluster. */
export type Reachable = Pick<World, 'send' | 'storeDelayMs'>;

let current: Reachable | undefined;

export function setCurrentWorld(world: Reachable): void {
  current = world;
}

export function currentWorld(): Reachable {
  if (current === undefined) throw new Error('Failed to reach the simulated cluster: none exists. Please create a World first.');
  return current;
}

/** The nodes and the balancer of one gate. The seams send to the world that was created last. */
export class World implements Backends {
  readonly faults: Faults;
  readonly loops: EventLoops;
  readonly random: Random;
  readonly providers = new Map<string, ProviderState>();
  readonly #modelCalls = new Map<string, readonly (readonly [fromMs: number, toMs: number])[]>();
  readonly #nodes: readonly ((call: Call) => Promise<Omit<Reply, 'atMs'> & Cost>)[];

  constructor(
    seed: number,
    readonly shape: Shape,
    fault: Fault | undefined,
  ) {
    this.faults = new Faults(fault);
    this.loops = new EventLoops(shape, randomOf(seed >> 1, 2));
    this.random = randomOf(seed >> 1, 3);
    this.#nodes = Array.from({ length: shape.nodes }, (_, index) => this.#handlerOf(index));
    setCurrentWorld(this);
  }

  storeDelayMs(store: 'mysql' | 'redis'): number {
    if (this.faults.meet(`${store}-hangs`, store)) return Number.POSITIVE_INFINITY;
    return this.faults.meet('mysql-slow', store)?.ms ?? this.shape.storeMs;
  }

  callModel(provider: string, node: number, afterMs: number): number {
    const workMs = this.shape.chatMs * (0.9 + 0.2 * this.random());
    if (!this.shape.serialModels || afterMs > GATEWAY_TIMEOUT_MS) return workMs;
    const calledMs = this.loops.serve(node, now(), 0) + afterMs;
    const calls = this.#modelCalls.get(provider) ?? [];
    let startMs = calledMs;
    for (const [fromMs, toMs] of calls) if (fromMs < startMs + workMs && startMs < toMs) startMs = toMs;
    this.#modelCalls.set(
      provider,
      [...calls, [startMs, startMs + workMs] as const].toSorted(([a], [b]) => a - b),
    );
    return startMs + workMs - calledMs;
  }

  /** Sends an application's chats through each node but one, and returns the provider that answered each chat. */
  async answeringProviders(brokenNode?: string): Promise<readonly (string | undefined)[]> {
    const headers = { authorization: `Bearer ${GLOBAL_TOKEN}`, 'content-type': 'application/json' };
    const providers: (string | undefined)[] = [];
    for (const [index, handle] of this.#nodes.entries()) {
      if (brokenNode === `n${index + 1}`) continue;
      for (const model of ['rotation/chat', 'autoselect/auto', 'alpha/chat-model', 'beta/chat-model']) {
        const body = JSON.stringify({ model, messages: [{ role: 'user', content: `application ${index}` }] });
        const { text } = await handle({ port: BALANCER_PORT + index + 1, method: 'POST', path: '/api/v1/chat/completions', headers, body });
        providers.push(/hello from (\w+)/.exec(text)?.[1]);
      }
    }
    return providers;
  }

  /** Returns undefined if the connection is refused. */
  async send(call: Call): Promise<Reply | undefined> {
    const sentMs = now();
    if (call.port !== BALANCER_PORT) {
      const direct = await this.#sendToNode(call.port - BALANCER_PORT - 1, call);
      return direct && within(direct, sentMs + sidecarTimeoutMsOf(this.shape));
    }
    if (this.faults.meet('balancer-hangs', 'balancer')) return gatewayError(504, '', Number.POSITIVE_INFINITY);
    if (call.body?.includes(LATE_PROMPT) && this.faults.meet('balancer-blocks-spec', 'balancer'))
      return gatewayError(403, 'Forbidden', sentMs + 1);
    const node = this.loops.nextNode(sentMs);
    const reply = (await this.#sendToNode(node, call)) ?? gatewayError(502, 'Bad Gateway', sentMs + 1);
    const { atMs, status, headers, text } = within(reply, sentMs + GATEWAY_TIMEOUT_MS);
    const delayMs = this.faults.meet('balancer-slow', 'balancer')?.ms ?? 1;
    return { atMs: atMs + delayMs, status, text, headers: { ...headers, 'x-upstream': `n${node + 1}` } };
  }

  async #sendToNode(node: number, call: Call): Promise<Reply | undefined> {
    const { faults } = this;
    const id = `n${node + 1}`;
    faults.countRequest(id);
    const handle = this.#nodes[node];
    if (handle === undefined || faults.meet('node-down', id)) return undefined;
    const hangsUntilMs = faults.meet('node-hangs', id)?.endMs ?? 0;
    if (!Number.isFinite(hangsUntilMs)) return gatewayError(504, '', hangsUntilMs);
    const pauseMs = faults.meet('node-pauses', id)?.ms ?? 0;
    const stillMs = Math.max(0, hangsUntilMs - now(), pauseMs - (now() % PAUSE_PERIOD_MS));
    if (stillMs > 0) this.loops.standStill(node, now(), stillMs);
    const { blockingMs, waitingMs, status, headers, text } = await handle(call);
    const listingMs = status === 200 && /\/models(\?|$)/.test(call.path) ? this.shape.listingMs : 0;
    const servedMs = this.loops.serve(node, now(), 2 + 3 * this.random() + blockingMs + listingMs) + waitingMs;
    const date = new Date(Date.now() + servedMs - now()).toUTCString();
    return { atMs: servedMs + (faults.meet('node-slow', id)?.ms ?? 1), status, headers: { ...headers, date }, text };
  }

  /** The fake node handles one call at a time, so that each cost belongs to its call. */
  #handlerOf(index: number): (call: Call) => Promise<Omit<Reply, 'atMs'> & Cost> {
    const cost: Cost = { blockingMs: 0, waitingMs: 0 };
    const respond = openNode(this, index, cost);
    const handle = async ({ port, path, method, headers, body }: Call) => {
      Object.assign(cost, { blockingMs: 0, waitingMs: 0 });
      const response = await respond(new Request(`http://127.0.0.1:${port}${path}`, { method, headers, body }));
      const text = await response.text();
      return { status: response.status, headers: Object.fromEntries(response.headers), text, ...cost };
    };
    let previous: Promise<unknown> = Promise.resolve();
    return (call) => {
      const handled = previous.then(() => handle(call));
      previous = handled;
      return handled;
    };
  }
}
