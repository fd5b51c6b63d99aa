import { defineProviderFault, delayAboveLatencyLimitMs } from '../toolkit.js';

export const providerSlow = defineProviderFault({
  id: 'provider-slow',
  title: 'a provider exceeds the latency limits of the routes',
  behaviour: (labSpec) => ({ kind: 'slow', ms: delayAboveLatencyLimitMs(labSpec) }),
  proofTimeoutMs: 2000,
  slowToDiagnose: true,
  replyShowsFault: (reply) => reply === undefined,
});
