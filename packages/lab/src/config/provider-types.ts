/** Decides how each provider type runs in a lab: as itself, or as a stand-in whose results say nothing about the team's cluster. */
import { mapValues, uniq, uniqBy } from 'es-toolkit';
import { RELEASES, releaseLike } from 'fake-aisbf/releases';
import { LAB_PROVIDER_KEY } from '../files/build-setup.js';
import type { ProviderJson, TeamFiles } from '../files/node-files.js';
import type { NodeKindName } from '../lab-options.js';
import type { LabSpec, SpecProvider, StandIn } from '../spec/spec.js';

const IMITATED_TYPES = ['ollama', 'kilo', 'kilocode', 'openai'];
const TYPES_WITH_OWN_CLIENT = ['google', 'codex', 'qwen', 'coderai', 'runpod'];
const LOGIN_TYPES = ['claude', 'kiro'];
/** Before each chat, a node gives Ollama this long to list its models. */
const OLLAMA_TIMEOUT_SECONDS = 10;

type Assumption = Pick<StandIn, 'assumed' | 'otherwise'>;

function assumptionFor({ type }: ProviderJson, _kind: NodeKindName): Assumption | undefined {
  if (LOGIN_TYPES.includes(type)) {
    return {
      assumed: 'it is logged in on every node, and behaves like the type kilo',
      otherwise: 'a missing login fails every chat of each rotation that has it as a member',
    };
  }
  if (!TYPES_WITH_OWN_CLIENT.includes(type)) return undefined;
  return { assumed: 'it behaves like the type kilo', otherwise: 'its own client may retry, stream and fail over differently' };
}

function runnableProvider(provider: ProviderJson, kind: NodeKindName): ProviderJson {
  if (assumptionFor(provider, kind) !== undefined) return { ...provider, type: 'kilo', api_key: LAB_PROVIDER_KEY };
  // The remaining types, such as `anthropic` and `groq`, share the defects of `openai`, which a working type would hide.
  return IMITATED_TYPES.includes(provider.type) ? provider : { ...provider, type: 'openai' };
}

const withTimeout = (provider: SpecProvider): SpecProvider =>
  provider.type === 'ollama' ? { ...provider, timeoutSeconds: OLLAMA_TIMEOUT_SECONDS } : provider;

export const standInNote = ({ provider, type, assumed, otherwise }: StandIn): string =>
  `Provider ${provider} (${type}) is a stand-in. The lab assumes that ${assumed}. Otherwise, ${otherwise}.`;

function defectNotes(providers: readonly (readonly [string, ProviderJson])[], release: string): readonly string[] {
  if (releaseLike(release, RELEASES)?.quirks.includes('openai-type-fails') !== true) return [];
  const defective = uniq(providers.filter(([, { type }]) => type === 'openai').map(([id]) => id));
  return defective.length === 0 ? [] : [`AISBF ${release} fails every chat with providers of this type: ${defective.join(', ')}.`];
}

/** Turns providers with their types as written into what this kind of node can run. A second call changes nothing. */
export function withProviderTypes(spec: LabSpec, kind: NodeKindName): LabSpec {
  const { config } = spec;
  const providers = spec.providers.map(withTimeout);
  if (config === undefined) return { ...spec, providers };
  const written = [config.shared, ...Object.values(config.byNode)].flatMap((files) => Object.entries(files.providers));
  const found = written.flatMap(([id, provider]) => {
    const assumption = assumptionFor(provider, kind);
    return assumption === undefined ? [] : [{ provider: id, type: provider.type, ...assumption }];
  });
  const standIns = uniqBy([...(config.standIns ?? []), ...found], ({ provider }) => provider);
  const runnable = (files: TeamFiles): TeamFiles => ({
    ...files,
    providers: mapValues(files.providers, (provider) => runnableProvider(provider, kind)),
  });
  const running = written.map(([id, provider]) => [id, runnableProvider(provider, kind)] as const);
  const notes = uniq([...config.notes, ...standIns.map(standInNote), ...defectNotes(running, spec.release)]);
  return {
    ...spec,
    providers,
    config: { ...config, shared: runnable(config.shared), byNode: mapValues(config.byNode, runnable), standIns, notes },
  };
}
