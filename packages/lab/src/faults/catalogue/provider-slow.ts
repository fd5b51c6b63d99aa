import { defineProviderFault, delayAboveLatencyLimitMs, PROVABLE_DELAYS } from '../toolkit.js';

const MAX_PROOF_MS = 2000;

export const providerSlow = defineProviderFault({
  id: 'provider-slow',
  title: 'a provider exceeds the latency limits of the routes',
  defaultParameters: (labSpec) => ({ delayMs: delayAboveLatencyLimitMs(labSpec) }),
  allowedParameters: () => ({ delayMs: PROVABLE_DELAYS }),
  behaviour: (_labSpec, { parameter }) => ({ kind: 'slow', ms: parameter('delayMs') }),
  proofTimeoutMs: ({ parameter }) => Math.min(MAX_PROOF_MS, parameter('delayMs') / 2),
  slowToDiagnose: true,
  replyShowsFault: (reply) => reply === undefined,
});
