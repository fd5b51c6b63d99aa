import { providerFault } from './provider-fault.js';
import { slowMs } from './slowness.js';

/** Fault: a provider responds later than the routes allow. The proof calls it directly and expects no response within `patienceMs`. */
export const providerSlow = providerFault({
  id: 'provider-slow',
  title: 'a provider exceeds the latency limits of the routes',
  behaviour: (spec) => ({ kind: 'slow', ms: slowMs(spec) }),
  patienceMs: 2000,
  waits: true,
  shows: (reply) => reply === undefined,
});
