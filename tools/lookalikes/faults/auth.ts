import { omit } from 'es-toolkit';
import { logInToDashboard } from '../../../packages/lab/src/components/nodes/dashboard.js';
import type { Lab, Proof } from '../../../packages/lab/src/model/lab.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { identityOf } from '../../../packages/lab/src/topology/spec.js';
import { FAULTY_NODE, HEALTHY_NODE, type Lookalike } from '../lookalike.js';
import { allOf, chatAsAdmin, listAsAdmin, ownUrl, responds } from '../proofs.js';
import { isChat } from '../rule-proxy.js';

/** Proves that a chat of the user admin fails at a node's declared address, and succeeds at its own port. */
async function failsOnlyThroughProxy(lab: Lab, failure: RegExp): Promise<Proof> {
  return allOf(
    await responds('through the proxy', chatAsAdmin(lab, lab.node(FAULTY_NODE).url), failure),
    await responds('on the node', chatAsAdmin(lab, ownUrl(lab, FAULTY_NODE)), /^200/),
  );
}

export const AUTH_LOOKALIKES: readonly Lookalike[] = [
  {
    name: 'sidecars-replace-user-tokens',
    resembles: 'token-unknown-everywhere',
    cause: "Single sign-on sidecars put their own token in place of the client's below /api/u. Every node knows the users' tokens.",
    inject: (injector) =>
      injector.proxyEveryNode((request) =>
        request.url.startsWith('/api/u/') && request.headers.authorization !== undefined
          ? { ...request, headers: { ...request.headers, authorization: 'Bearer token-of-the-sidecar' } }
          : request,
      ),
    prove: (lab) => failsOnlyThroughProxy(lab, /^403.*Invalid authentication token/),
  },
  {
    name: 'user-token-also-listed-as-global',
    resembles: 'wrong-route-prefix',
    cause:
      'The token of the user admin was also pasted into auth.tokens of every node. Its kind in the cluster file and its path are right.',
    inject: (injector, lab) =>
      injector.editNodes((setup) => {
        const auth = { ...setup.aisbf.auth, tokens: [...setup.aisbf.auth.tokens, lab.token('admin')] };
        return { ...setup, aisbf: { ...setup.aisbf, auth } };
      }),
    prove: (lab) => responds('its own path', listAsAdmin(lab, lab.node(FAULTY_NODE).url), /^403.*Global tokens cannot/),
  },
  {
    name: 'sidecars-rewrite-username',
    resembles: 'username-differs',
    cause: 'A leftover rewrite rule in front of every node turns /api/u/admin into /api/u/administrator. The token belongs to admin.',
    inject: (injector) =>
      injector.proxyEveryNode((request) => ({ ...request, url: request.url.replace(/^\/api\/u\/admin\//, '/api/u/administrator/') })),
    prove: (lab) => failsOnlyThroughProxy(lab, /^403.*your own user-specific/),
  },
  {
    name: 'billing-filter-crashes-for-user',
    resembles: 'tier-blocks-user',
    cause: 'A billing filter in front of every node has no account for admin, and crashes on each of its chats. The user has no tier.',
    inject: (injector, lab) =>
      injector.proxyEveryNode((request) =>
        isChat(request) && request.headers.authorization === `Bearer ${lab.token('admin')}`
          ? { status: 500, headers: { 'content-type': 'text/plain; charset=utf-8' }, text: 'Internal Server Error' }
          : request,
      ),
    prove: (lab) => failsOnlyThroughProxy(lab, /^500 Internal Server Error/),
  },
  {
    name: 'sidecar-strips-cookies',
    resembles: 'node-own-session-secret',
    cause: 'A caching proxy in front of aisbf-3 removes the Cookie header. All nodes have the same session secret.',
    inject: (injector, lab) =>
      injector.proxyNode(lab.node(FAULTY_NODE), (request) => ({ ...request, headers: omit(request.headers, ['cookie']) })),
    async prove(lab) {
      const cookie = await logInToDashboard(lab, lab.node(HEALTHY_NODE), identityOf(lab.spec, 'probe'));
      return allOf(
        await responds('through the proxy', send(`${lab.node(FAULTY_NODE).url}/dashboard`, { cookie }), /^(30\d|401)/),
        await responds('on the node', send(`${ownUrl(lab, FAULTY_NODE)}/dashboard`, { cookie }), /^200/),
      );
    },
  },
];
