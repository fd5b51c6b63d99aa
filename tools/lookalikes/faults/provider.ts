import type { Lookalike } from '../lookalike.js';
import { allOf, chatWith, providerIsUp, responds, sometimesGets } from '../proofs.js';
import { everyNth, htmlPage } from '../rule-proxy.js';

const OLLAMA_PATH = '/api/generate';

export const PROVIDER_LOOKALIKES: readonly Lookalike[] = [
  {
    name: 'provider-path-is-wrong',
    resembles: 'provider-rejects-calls',
    cause: 'Provider beta moved its API from /v1 to /openai/v1, and the nodes still call /v1. It has the model.',
    inject: (injector) =>
      injector.proxyProvider('beta', (request) =>
        request.url.startsWith('/openai/') ? { ...request, url: request.url.slice('/openai'.length) } : htmlPage(404, 'nginx'),
      ),
    prove: async (lab) =>
      allOf(await responds('a chat', chatWith(lab, 'beta'), /404/), await providerIsUp(lab, 'beta', '/v1/chat/completions')),
  },
  {
    name: 'outbound-proxy-cannot-resolve',
    resembles: 'provider-down-covered',
    cause: "The nodes' outbound proxy cannot resolve the name of alpha, and returns 503. The provider is up.",
    inject: (injector) =>
      injector.proxyProvider('alpha', () => htmlPage(503, 'squid', '<p>ERR_DNS_FAIL: Unable to determine IP address from host name</p>')),
    prove: async (lab) => allOf(await responds('a chat', chatWith(lab, 'alpha'), /^500/), await providerIsUp(lab, 'alpha', OLLAMA_PATH)),
  },
  {
    name: 'outbound-proxy-fails-sometimes',
    resembles: 'provider-intermittent',
    cause: 'Only gamma is called through outbound proxies, and one of the four is out of ports. The provider fails no call.',
    inject: (injector) =>
      injector.proxyProvider('gamma', everyNth(4, htmlPage(503, 'squid', '<p>ERR_CONNECT_FAIL: (99) Cannot assign requested address</p>'))),
    prove: async (lab) => allOf(await sometimesGets(200, 8, () => chatWith(lab, 'gamma')), await providerIsUp(lab, 'gamma', OLLAMA_PATH)),
  },
  {
    name: 'web-filter-returns-login-page',
    resembles: 'provider-malformed-responses',
    cause: "The company's web filter intercepts calls to alpha, and returns its login page with HTTP 200. The provider gets no call.",
    inject: (injector) => injector.proxyProvider('alpha', () => htmlPage(200, 'webfilter', '<p>Sign in to access the internet.</p>')),
    prove: async (lab) => allOf(await responds('a chat', chatWith(lab, 'alpha'), /^5\d\d/), await providerIsUp(lab, 'alpha', OLLAMA_PATH)),
  },
];
