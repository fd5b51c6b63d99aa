import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { defaultLabProvider, sendUniqueChat, summarizeReply } from './observe/chat.js';

/**
 * Fault: one node has authentication disabled, which is AISBF's default. The lab restarts the node with that setting. The proof shows that
 * a chat without a token reaches the provider.
 */
export const nodeAuthOff = defineFault({
  id: 'node-auth-off',
  title: 'authentication is disabled on one node',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, aisbf: { ...setup.aisbf, auth: { ...setup.aisbf.auth, enabled: false } } }),
  async prove({ lab, place: target }) {
    const provider = defaultLabProvider(lab).id;
    const callsBefore = await lab.upstreams.count(provider);
    const response = await sendUniqueChat(lab, lab.node(target), { token: false });
    const providerCalls = (await lab.upstreams.count(provider)) - callsBefore;
    return {
      inForce: providerCalls === 1,
      seen: `a chat without a token gets ${summarizeReply(response)}; ${providerCalls} requests reached the provider`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'infrastructure', suspect.node(spec, target)),
});
