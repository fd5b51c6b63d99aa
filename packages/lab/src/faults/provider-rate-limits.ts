import { defineProviderFault } from './toolkit.js';

/** Fault: a provider returns 429 to every request, with `Retry-After: 1`. The proof calls it directly. */
export const providerRateLimits = defineProviderFault({
  id: 'provider-rate-limits',
  title: 'a provider rate-limits every request',
  behaviour: { kind: 'status', status: 429, retryAfter: 1 },
  replyShowsFault: (reply) => reply?.status === 429,
});
