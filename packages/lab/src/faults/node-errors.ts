import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { defaultLabProvider, sendUniqueChat, summarizeReply } from './observe/chat.js';

/**
 * Fault: every chat on one node ends in an unhandled exception, while /health stays green. The lab restarts a fake node with a switch
 * (`quirk`) for this. The proof shows that a chat gets 500 and never reaches the provider.
 */
export const nodeErrors = defineFault({
  id: 'node-errors',
  title: 'a node returns 500 to every chat, and 200 to health',
  released: false,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, quirks: [...setup.quirks, 'chat-errors'] }),
  async prove({ lab, place: target }) {
    const provider = defaultLabProvider(lab).id;
    const callsBefore = await lab.upstreams.count(provider);
    const response = await sendUniqueChat(lab, lab.node(target));
    const providerCalls = (await lab.upstreams.count(provider)) - callsBefore;
    return {
      inForce: response.status === 500 && response.text === 'Internal Server Error' && providerCalls === 0,
      seen: `a chat gets ${summarizeReply(response)}; ${providerCalls} requests reached the provider`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
