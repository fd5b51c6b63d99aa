import { fail, pass } from '../../../engine/results.js';
import { ifSpending, routeTestCost } from '../../cost-estimates.js';
import { routeLimitCheck } from '../route-limit.js';

/** The results cite no probes of their own, because `routeLimitCheck` adds the chats as evidence. */
const NO_EVIDENCE: readonly string[] = [];

export const latency = routeLimitCheck({
  id: 'latency',
  title: 'every route responds within its latency limit at every declared address',
  layer: 'route',
  version: 2,
  usualCost: ifSpending(routeTestCost),
  declares: 'latency',
  limitOf: ({ maxLatencyMs }) => maxLatencyMs,
  // One late response may be due to a machine pause, a garbage collection or a model being loaded, so the chat is repeated.
  needsConfirmation: ({ durationMs }, max) => durationMs > max,
  holdsForMembers: true,
  judge({ observation, repeatedChat }, max) {
    const ms = Math.round(observation.durationMs);
    if (ms <= max) return pass(`the response took ${ms} ms, within the limit of ${max} ms`, NO_EVIDENCE, { ms, max });
    if (repeatedChat === undefined) return fail('too-slow', `the response took ${ms} ms, limit ${max}`, NO_EVIDENCE, { ms, max });
    const againMs = Math.round(repeatedChat.durationMs);
    const data = { ms, againMs, max };
    if (againMs > max) return fail('too-slow', `the responses took ${ms} and ${againMs} ms, limit ${max}`, NO_EVIDENCE, data);
    return {
      ...pass(`the response took ${againMs} ms, within the limit of ${max} ms; the previous one took ${ms} ms`, NO_EVIDENCE, data),
      flaky: true,
    };
  },
});
