import { z } from 'zod';
import {
  defaultLabProvider,
  defineFault,
  expectedWarning,
  type Lab,
  needs,
  onlyTargetNode,
  plannedSetup,
  readNodeFile,
  suspect,
  symptoms,
} from '../toolkit.js';

const MAX_TOKENS = 256;

const providersFileSchema = z.object({ providers: z.record(z.string(), z.object({ default_max_tokens: z.unknown().optional() })) });

function otherLimit(lab: Lab, node: string): number {
  const usualLimit = plannedSetup(lab.spec, node).providers[defaultLabProvider(lab).id]?.default_max_tokens;
  return Number(usualLimit) === MAX_TOKENS ? MAX_TOKENS / 2 : MAX_TOKENS;
}

/** The dashboard saves a provider's settings only on the node that takes the click. */
export const nodeOtherProviderSetting = defineFault({
  id: 'node-other-provider-setting',
  title: 'a node has another token limit for a provider',
  similarToFault: 'node-other-weights',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.workingProvider],
  nodesToRestart: onlyTargetNode,
  editNodeConfig(config, { lab, target }) {
    const { id } = defaultLabProvider(lab);
    const configured = config.providers[id];
    if (configured === undefined) return config;
    return { ...config, providers: { ...config.providers, [id]: { ...configured, default_max_tokens: otherLimit(lab, target) } } };
  },
  async proveActive({ lab, target }) {
    const { id } = defaultLabProvider(lab);
    const { providers } = providersFileSchema.parse(JSON.parse(await readNodeFile(lab.node(target), 'providers.json')));
    const limit = providers[id]?.default_max_tokens;
    return { isActive: limit === otherLimit(lab, target), observed: `default_max_tokens of ${id} is ${limit ?? 'not set'} on ${target}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
