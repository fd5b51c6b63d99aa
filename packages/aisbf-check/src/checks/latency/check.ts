import { fail, pass } from '../core/results.js';
import { routeLimitCheck } from '../scenarios/route-limit.js';

/** Compares the duration of each route's chat with the route's `expect.maxLatencyMs`. */
export const latency = routeLimitCheck({
  id: 'latency',
  title: 'every route responds within its latency limit, on every node and through the balancer',
  layer: 'route',
  version: 2,
  declares: 'latency',
  limitOf: ({ maxLatencyMs }) => maxLatencyMs,
  // One late response may be due to a machine pause, a garbage collection or a model being loaded, so the chat is repeated (`again`).
  needsConfirmation: ({ durationMs }, max) => durationMs > max,
  judge({ observation, again }, max) {
    const ms = Math.round(observation.durationMs);
    if (ms <= max) return pass(`the response took ${ms} ms of ${max}`, [], { ms, max });
    if (again === undefined) return fail('too-slow', `the response took ${ms} ms, limit ${max}`, [], { ms, max });
    const againMs = Math.round(again.durationMs);
    const data = { ms, againMs, max };
    return againMs > max
      ? fail('too-slow', `the responses took ${ms} and ${againMs} ms, limit ${max}`, [], data)
      : { ...pass(`the response took ${againMs} ms of ${max}; the one before it took ${ms}`, [], data), flaky: true };
  },
});
