import { setInterval } from 'node:timers/promises';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { type Reply, send } from '../../packages/lab/src/support/send.js';
import type { SpecIdentity, SpecRoute } from '../../packages/lab/src/topology/spec.js';

/** Prompts repeat, as they do in real applications, so some responses come from the cache. */
const DISTINCT_PROMPTS = 20;
const LISTS_EVERY = 4;
const STREAMS_EVERY = 5;
/** Further requests are dropped while a slow cluster has this many in flight. */
const MAX_REQUESTS_IN_FLIGHT = 16;

interface CallerAndRoute {
  readonly identity: SpecIdentity;
  readonly route: SpecRoute;
}

const listCallersAndRoutes = ({ spec }: Lab): readonly CallerAndRoute[] =>
  spec.routes.flatMap((route) =>
    spec.identities.filter(({ id }) => route.identities.includes(id)).map((identity) => ({ identity, route })),
  );

/** On released AISBF, a stream from any other type of provider fails and disables that provider for every client. */
const canStream = ({ spec }: Lab, { model }: SpecRoute): boolean =>
  spec.providers.some(({ id, type }) => type === 'kilo' && model.startsWith(`${id}/`));

function sendRequest(lab: Lab, { identity, route }: CallerAndRoute, requestNumber: number): Promise<Reply> {
  // This traffic must not use up a fault's rate limit, or keep its connections fresh.
  const { url } = lab.internals.balancer;
  const token = lab.token(identity.id);
  if (requestNumber % LISTS_EVERY === 0) return send(`${url}/api/models`, { token });
  const path = identity.kind === 'user' ? `/api/u/${identity.username ?? ''}/chat/completions` : '/api/v1/chat/completions';
  const messages = [{ role: 'user', content: `application ${requestNumber % DISTINCT_PROMPTS}` }];
  const stream = requestNumber % STREAMS_EVERY === 0 && canStream(lab, route);
  // The lab writes a model as `rotation:NAME`, but the API expects `rotation/NAME`.
  const model = route.model.replace(':', '/');
  return send(`${url}${path}`, { token, json: { model, messages, stream } });
}

/** Sends background traffic to the lab until the result is disposed: chats (some streamed or repeated) and model listings. */
export function startOtherClients(lab: Lab, perSecond: number): AsyncDisposable {
  const pairs = listCallersAndRoutes(lab);
  const stop = new AbortController();
  const inFlight = new Set<Promise<unknown>>();

  async function run(): Promise<void> {
    let requestNumber = 0;
    for await (const _ of setInterval(1000 / perSecond, undefined, { signal: stop.signal, ref: false })) {
      const pair = pairs[requestNumber % pairs.length];
      requestNumber += 1;
      if (pair === undefined || inFlight.size >= MAX_REQUESTS_IN_FLIGHT) continue;
      // Failures are ignored, because some requests are expected to fail while a fault is in force.
      const request: Promise<unknown> = sendRequest(lab, pair, requestNumber)
        .catch(() => undefined)
        .finally(() => inFlight.delete(request));
      inFlight.add(request);
    }
  }

  const running = run().catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
  });
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
      await Promise.all(inFlight);
    },
  };
}
