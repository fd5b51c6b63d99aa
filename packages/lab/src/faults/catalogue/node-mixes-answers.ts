import { randomUUID } from 'node:crypto';
import {
  defaultLabProvider,
  defineFault,
  expectedFinding,
  type Lab,
  type LabNode,
  labGlobalToken,
  needs,
  onlyTargetNode,
  send,
  suspect,
  symptoms,
} from '../toolkit.js';

/** The proof sends at most this many rounds of chats before it concludes that responses are not swapped. */
const MAX_ATTEMPTS = 4;
const CONCURRENT_CHATS = 4;

/** Fake providers repeat a word on request, whatever their script says. */
async function requestEcho(lab: Lab, node: LabNode, word: string): Promise<string> {
  const { id, model } = defaultLabProvider(lab);
  const { text } = await send(`${node.url}/api/v1/chat/completions`, {
    token: labGlobalToken(lab),
    json: { model: `${id}/${model}`, messages: [{ role: 'user', content: `repeat after me: ${word}` }] },
  });
  return text;
}

export const nodeMixesAnswers = defineFault({
  id: 'node-mixes-answers',
  title: 'a node returns responses to the wrong client under concurrent requests',
  worksOnRealNodes: false,
  targetKind: 'node',
  requires: [needs.workingProvider],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, quirks: [...config.quirks, 'mixes-answers'] }),
  async proveActive({ lab, target }) {
    // The chats may fail to overlap, which proves nothing, so the proof retries.
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const words = Array.from({ length: CONCURRENT_CHATS }, () => randomUUID());
      const texts = await Promise.all(words.map((word) => requestEcho(lab, lab.node(target), word)));
      const swapped = texts.filter((text, index) => words.some((word) => word !== words[index] && text.includes(word))).length;
      if (swapped > 0) return { isActive: true, observed: `${swapped} of ${CONCURRENT_CHATS} concurrent chats get another one's response` };
    }
    return { isActive: false, observed: `none of ${CONCURRENT_CHATS} concurrent chats gets another one's response` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
