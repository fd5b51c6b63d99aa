import type { Lab } from '../lab.js';
import type { SpecProvider } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { defaultLabProvider, sendUniqueChat, summarizeReply } from './observe/chat.js';

/** Returns a provider of the same type as the default one, so that it speaks the same protocol. */
function findSubstituteProvider(lab: Lab): SpecProvider {
  const usual = lab.spec.providers.find(({ id }) => id === defaultLabProvider(lab).id);
  const other = lab.spec.providers.find(({ id, type }) => id !== usual?.id && type === usual?.type);
  if (other === undefined)
    throw new Error('Failed to find another upstream: the lab has no second provider of that type. Please report this.');
  return other;
}

/**
 * Fault: one node's providers.json points a provider at another endpoint. The lab restarts the node with a second provider's endpoint in
 * its place. The proof sends a chat and counts which of the two received it.
 */
export const nodeOtherUpstream = defineFault({
  id: 'node-other-upstream',
  title: 'a node calls another endpoint for a provider of the same id',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup(setup, { lab }) {
    const { id } = defaultLabProvider(lab);
    const configured = setup.providers[id];
    if (configured === undefined) return setup;
    return { ...setup, providers: { ...setup.providers, [id]: { ...configured, endpoint: findSubstituteProvider(lab).endpoint } } };
  },
  async prove({ lab, place: target }) {
    const [usual, other] = [defaultLabProvider(lab).id, findSubstituteProvider(lab).id];
    const callsBefore = [await lab.upstreams.count(usual), await lab.upstreams.count(other)] as const;
    const response = await sendUniqueChat(lab, lab.node(target));
    const newCalls = [(await lab.upstreams.count(usual)) - callsBefore[0], (await lab.upstreams.count(other)) - callsBefore[1]] as const;
    return {
      inForce: newCalls[0] === 0 && newCalls[1] === 1,
      seen: `a chat over ${usual} gets ${summarizeReply(response)}; ${newCalls[0]} requests reached ${usual}, ${newCalls[1]} reached ${other}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'node', 'infrastructure', suspect.node(spec, target)),
});
