import { defineProviderFault } from './provider-fault.js';
import { delayAboveLatencyLimitMs } from './slowness.js';

/** Fault: a provider responds later than the routes allow. The proof calls it directly and expects no response within `patienceMs`. */
export const providerSlow = defineProviderFault({
  id: 'provider-slow',
  title: 'a provider exceeds the latency limits of the routes',
  behaviour: (spec) => ({ kind: 'slow', ms: delayAboveLatencyLimitMs(spec) }),
  patienceMs: 2000,
  waits: true,
  shows: (reply) => reply === undefined,
});
