import { defineProviderFault } from '../toolkit.js';

export const providerRateLimits = defineProviderFault({
  id: 'provider-rate-limits',
  title: 'a provider rate-limits every request',
  behaviour: { kind: 'status', status: 429, retryAfter: 1 },
  replyShowsFault: (reply) => reply?.status === 429,
});
