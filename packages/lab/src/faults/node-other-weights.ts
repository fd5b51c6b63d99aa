import type { RotationJson } from '../files/node-files.js';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { sendUniqueChat, summarizeReply } from './observe/chat.js';

/** Applications call this rotation (a weighted group of providers) by name. */
const ROTATION = 'support-private-rotation';

/** Reverses the order of the members' weights, so that the first choice becomes the last. */
function withReversedWeights(rotation: RotationJson): RotationJson {
  const weights = rotation.providers.map(({ models }) => models[0]?.weight ?? 1).toReversed();
  return {
    ...rotation,
    providers: rotation.providers.map((member, index) => ({
      ...member,
      models: member.models.map((model) => ({ ...model, weight: weights[index] ?? model.weight })),
    })),
  };
}

/** Returns the provider with the highest weight, which a healthy node calls first. */
function preferredProvider(lab: Lab): string {
  const members = lab.spec.rotations.find(({ id }) => id === ROTATION)?.members ?? [];
  return members.toSorted((a, b) => b.weight - a.weight)[0]?.provider ?? '';
}

/**
 * Fault: one node has different weights for a rotation, so it prefers another provider. The lab restarts it with the weights reversed. The
 * proof shows that a chat over the rotation succeeds without calling the usual first choice.
 */
export const nodeOtherWeights = defineFault({
  id: 'node-other-weights',
  title: "a node has other weights for a rotation's members",
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup(setup) {
    const rotation = setup.rotations[ROTATION];
    return rotation === undefined ? setup : { ...setup, rotations: { ...setup.rotations, [ROTATION]: withReversedWeights(rotation) } };
  },
  async prove({ lab, place: target }) {
    const preferred = preferredProvider(lab);
    const callsBefore = await lab.upstreams.count(preferred);
    const response = await sendUniqueChat(lab, lab.node(target), { model: `rotation/${ROTATION}` });
    const providerCalls = (await lab.upstreams.count(preferred)) - callsBefore;
    return {
      inForce: response.status === 200 && providerCalls === 0,
      seen: `a chat over ${ROTATION} gets ${summarizeReply(response)}; ${providerCalls} requests reached ${preferred}, which the other nodes prefer`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'node', 'infrastructure', suspect.node(spec, target)),
});
