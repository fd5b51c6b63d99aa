import {
  countProviderCalls,
  defineFault,
  expectedFinding,
  type Lab,
  onlyTargetNode,
  type RotationJson,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
} from './toolkit.js';

/** Applications call this rotation by name. */
const ROTATION = 'support-private-rotation';

function withReversedWeights(rotation: RotationJson): RotationJson {
  const reversedWeights = rotation.providers.map(({ models }) => models[0]?.weight ?? 1).toReversed();
  return {
    ...rotation,
    providers: rotation.providers.map((member, index) => ({
      ...member,
      models: member.models.map((model) => ({ ...model, weight: reversedWeights[index] ?? model.weight })),
    })),
  };
}

/** Returns the provider with the highest weight, which a healthy node calls first. */
function preferredProvider(lab: Lab): string {
  const members = lab.spec.rotations.find(({ id }) => id === ROTATION)?.members ?? [];
  const [heaviest] = members.toSorted((a, b) => b.weight - a.weight);
  return heaviest?.provider ?? '';
}

export const nodeOtherWeights = defineFault({
  id: 'node-other-weights',
  title: "a node has other weights for a rotation's members",
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig(config) {
    const rotation = config.rotations[ROTATION];
    return rotation === undefined ? config : { ...config, rotations: { ...config.rotations, [ROTATION]: withReversedWeights(rotation) } };
  },
  async proveActive({ lab, target }) {
    const preferred = preferredProvider(lab);
    const callsBefore = await countProviderCalls(lab, preferred);
    const response = await sendUniqueChat(lab, lab.node(target), { model: `rotation/${ROTATION}` });
    const providerCalls = (await countProviderCalls(lab, preferred)) - callsBefore;
    return {
      isActive: response.status === 200 && providerCalls === 0,
      observed: `a chat over ${ROTATION} gets ${summarizeReply(response)}; ${providerCalls} requests reached ${preferred}, which the other nodes prefer`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
