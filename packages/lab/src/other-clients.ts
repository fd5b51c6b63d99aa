import { setInterval } from 'node:timers/promises';
import type { Lab } from './lab.js';
import { type Reply, send } from './send.js';
import type { SpecIdentity, SpecRoute } from './spec/spec.js';

/** Applications repeat some prompts, which nodes then have in their cache. */
const PROMPTS = 20;
/** Of so many requests one lists models, and one is a stream. */
const LISTS_EVERY = 4;
const STREAMS_EVERY = 5;
/** A cluster that does not keep up gets no more than this at once. */
const MAX_UNDER_WAY = 16;

interface Call {
  readonly identity: SpecIdentity;
  readonly route: SpecRoute;
}

const callsOf = ({ spec }: Lab): readonly Call[] =>
  spec.routes.flatMap((route) =>
    spec.identities.filter(({ id }) => route.identities.includes(id)).map((identity) => ({ identity, route })),
  );

/** Streams over others fail on released nodes, which then disable the provider for everybody: no application goes on sending them. */
const canStream = ({ spec }: Lab, { model }: SpecRoute): boolean =>
  spec.providers.some(({ id, type }) => type === 'kilo' && model.startsWith(`${id}/`));

/** The nth request of all applications, through the balancer as they send it. */
function callOnce(lab: Lab, { identity, route }: Call, nth: number): Promise<Reply> {
  const { url } = lab.balancer;
  const token = lab.token(identity.id);
  if (nth % LISTS_EVERY === 0) return send(`${url}/api/models`, { token });
  const path = identity.kind === 'user' ? `/api/u/${identity.username ?? ''}/chat/completions` : '/api/v1/chat/completions';
  const messages = [{ role: 'user', content: `application ${nth % PROMPTS}` }];
  const stream = nth % STREAMS_EVERY === 0 && canStream(lab, route);
  return send(`${url}${path}`, { token, json: { model: route.model.replace(':', '/'), messages, stream } });
}

/**
 * Sends what applications send to a cluster, until it is disposed: chats, some of them streams or repeated, and listings, each identity over its own routes.
 *
 * @param perSecond requests a second
 */
export function startOtherClients(lab: Lab, perSecond: number): AsyncDisposable {
  const calls = callsOf(lab);
  const stop = new AbortController();
  const underWay = new Set<Promise<unknown>>();

  async function run(): Promise<void> {
    let nth = 0;
    for await (const _ of setInterval(1000 / perSecond, undefined, { signal: stop.signal, ref: false })) {
      const call = calls[nth % calls.length];
      nth += 1;
      if (call === undefined || underWay.size >= MAX_UNDER_WAY) continue;
      // What an application gets is its own affair: while a fault stands, some of it fails.
      const one: Promise<unknown> = callOnce(lab, call, nth)
        .catch(() => undefined)
        .finally(() => underWay.delete(one));
      underWay.add(one);
    }
  }

  const running = run().catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
  });
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
      await Promise.all(underWay);
    },
  };
}
