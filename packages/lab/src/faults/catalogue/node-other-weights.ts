import { isDeepStrictEqual } from 'node:util';
import {
  countProviderCalls,
  defineFault,
  expectedFinding,
  hostOfProvider,
  type LabSpec,
  onlyTargetNode,
  type Reply,
  type Requirement,
  type RotationJson,
  rankedRotations,
  rotationWorks,
  routesOfNode,
  type SpecRotation,
  sendUniqueChat,
  sparesFor,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

/** A change of weights after which a node calls the spare in place of the preferred provider. */
interface Promotion {
  readonly rotation: SpecRotation;
  readonly preferred: string;
  readonly spare: string;
  readonly topWeight: number;
  readonly spareWeight: number;
}

function promotionIn(labSpec: LabSpec, rotation: SpecRotation): Promotion | undefined {
  // No weight promotes a last resort.
  const byWeight = rotation.members.filter(({ isLastResort }) => !isLastResort).toSorted((a, b) => b.weight - a.weight);
  const preferred = byWeight.find(({ provider }) => hostOfProvider(labSpec, provider) !== undefined);
  if (preferred === undefined || preferred !== byWeight[0] || !rotationWorks(labSpec, rotation)) return undefined;
  // A provider with several models appears first with its highest weight.
  const [spare] = sparesFor(labSpec, { ...rotation, members: byWeight }, preferred.provider);
  return (
    spare && { rotation, preferred: preferred.provider, spare: spare.provider, topWeight: preferred.weight, spareWeight: spare.weight }
  );
}

const findPromotion = (labSpec: LabSpec): Promotion | undefined =>
  rankedRotations(labSpec).flatMap((rotation) => promotionIn(labSpec, rotation) ?? [])[0];

const rotationWithSpare: Requirement = (labSpec, node) => {
  const { rotation } = findPromotion(labSpec) ?? {};
  if (rotation === undefined) {
    return { why: 'no rotation of the lab has two working members on different servers', advice: 'add such a rotation to rotations.json' };
  }
  const onNode = routesOfNode(labSpec, node).rotations.find(({ id }) => id === rotation.id);
  return isDeepStrictEqual(onNode, rotation)
    ? undefined
    : { why: `${node} differs in the rotation ${rotation.id} already`, advice: 'choose another node' };
};

/** The two weights are exchanged. Members of equal weight take turns, so among those the spare gets a higher one. */
function withSparePreferred(rotation: RotationJson, { spare, topWeight, spareWeight }: Promotion): RotationJson {
  const newWeight = (provider: string, weight: number): number => {
    if (provider === spare) return spareWeight === topWeight ? topWeight + 1 : topWeight;
    return Math.min(weight, spareWeight);
  };
  const providers = rotation.providers.map((member) => {
    const { provider_id: provider, models, weight = 1 } = member;
    if (models.length === 0) return { ...member, weight: newWeight(provider, weight) };
    return { ...member, models: models.map((model) => ({ ...model, weight: newWeight(provider, model.weight) })) };
  });
  return { ...rotation, providers };
}

export const nodeOtherWeights = defineFault({
  id: 'node-other-weights',
  title: "a node has other weights for a rotation's members",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [rotationWithSpare],
  nodesToRestart: onlyTargetNode,
  editNodeConfig(config, { lab }) {
    const promotion = findPromotion(lab.spec);
    const rotation = promotion && config.rotations[promotion.rotation.id];
    if (promotion === undefined || rotation === undefined) return config;
    return { ...config, rotations: { ...config.rotations, [promotion.rotation.id]: withSparePreferred(rotation, promotion) } };
  },
  async proveActive({ lab, target }) {
    const promotion = findPromotion(lab.spec);
    if (promotion === undefined) return { isActive: false, observed: 'no rotation has a spare' };
    const { rotation, preferred, topWeight } = promotion;
    const callsBefore = await countProviderCalls(lab, preferred);
    const replies: Reply[] = [];
    // On a healthy node, each member with the top weight would get one of these chats.
    for (const _member of rotation.members.filter(({ weight }) => weight === topWeight)) {
      replies.push(await sendUniqueChat(lab, lab.node(target), { model: `rotation/${rotation.id}` }));
    }
    const providerCalls = (await countProviderCalls(lab, preferred)) - callsBefore;
    return {
      isActive: replies.every(({ status }) => status === 200) && providerCalls === 0,
      observed: `a chat over ${rotation.id} gets ${replies.map(summarizeReply).join('; ')}; ${providerCalls} requests reached ${preferred}, which the other nodes prefer`,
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
