import { randomUUID } from 'node:crypto';
import {
  defineFault,
  expectedFinding,
  type Lab,
  type LabNode,
  labGlobalToken,
  onlyTargetNode,
  type SpecProvider,
  send,
  suspect,
  symptoms,
} from './toolkit.js';

/** The proof sends at most this many pairs of chats before it concludes that responses are not swapped. */
const MAX_ATTEMPTS = 8;

/** Returns 2 providers of type ollama, because calls to that type do not block the node. */
function twoProviders(lab: Lab): readonly [SpecProvider, SpecProvider] {
  const [first, second] = lab.spec.providers.filter(({ type }) => type === 'ollama');
  if (first === undefined || second === undefined)
    throw new Error('Failed to call two providers at once: the lab has one only. Please report this.');
  return [first, second];
}

/** Each fake provider names itself in its text. */
async function fetchResponderName(lab: Lab, node: LabNode, { id, model }: SpecProvider): Promise<string> {
  const { text } = await send(`${node.url}/api/v1/chat/completions`, {
    token: labGlobalToken(lab),
    json: { model: `${id}/${model}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
  return /hello from (\S+)/.exec(text)?.[1] ?? `nobody (${text.slice(0, 60)})`;
}

export const nodeMixesAnswers = defineFault({
  id: 'node-mixes-answers',
  title: 'a node returns responses to the wrong client under concurrent requests',
  worksOnRealNodes: false,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, quirks: [...config.quirks, 'mixes-answers'] }),
  async proveActive({ lab, target }) {
    const [first, second] = twoProviders(lab);
    let observed = '';
    // Two chats may fail to overlap, which proves nothing, so the proof retries.
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const [firstResponder, secondResponder] = await Promise.all(
        [first, second].map((provider) => fetchResponderName(lab, lab.node(target), provider)),
      );
      observed = `concurrent requests for ${first.id} and ${second.id} get responses of ${firstResponder} and ${secondResponder}`;
      if (firstResponder === second.id && secondResponder === first.id) return { isActive: true, observed };
    }
    return { isActive: false, observed };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
