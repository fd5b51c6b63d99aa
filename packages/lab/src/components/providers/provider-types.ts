/** Decides how each provider type runs in a lab: as itself, or as a stub whose results say nothing about the team's cluster. */
import { isPlainObject, mapValues, pick, uniq, uniqBy } from 'es-toolkit';
import {
  fallsBackToLogin,
  hasPlaceholderKey,
  hasRejectedKey,
  KILO_TYPES,
  PROVIDER_TYPES,
  RELEASES,
  releaseLike,
  TYPES_WITH_NAME_ERROR,
} from 'fake-aisbf/releases';
import { LAB_PROVIDER_KEY } from '../../generated-files/build-setup.js';
import type { ProviderJson, TeamFiles } from '../../generated-files/node-files.js';
import type { NodeKindName } from '../../model/lab-options.js';
import type { LabSpec, SpecProvider, Stub } from '../../topology/spec.js';

/** AISBF ignores the endpoint of the type `google`. Google's library reads one address for all such providers from the environment. */
export const GEMINI_HOST = 'gemini.google.internal';

/** Before each chat, a node gives Ollama this long to list its models. */
const OLLAMA_TIMEOUT_SECONDS = 10;
/** OpenAI's library makes this many calls before it gives up. */
const SDK_CALLS = 3;

interface Nodes {
  readonly kind: NodeKindName;
  /** Whether they have the quirk `openai-type-fails`. */
  readonly hasNameError: boolean;
  /** Whether they have the quirk `unusable-member-skipped`. */
  readonly skipsUnusable: boolean;
}

interface Replacement extends Pick<Stub, 'assumed' | 'otherwise'> {
  /** The type that runs in the lab. */
  readonly runsAs: string;
  /** Whether a key takes the place of a login or a worker. */
  readonly getsKey?: true;
}

const login = (runsAs: string, { skipsUnusable }: Nodes): Replacement => ({
  runsAs,
  getsKey: true,
  assumed: `it is logged in on every node, and behaves like the type ${runsAs} with a key`,
  otherwise: skipsUnusable
    ? 'a missing login fails its direct chats, and each rotation skips it'
    : 'a missing login fails every chat of each rotation that has it as a member',
});

const otherClient = (runsAs: string, why: string): Replacement => ({
  runsAs,
  assumed: `it behaves like the type ${runsAs}, because ${why}`,
  otherwise: 'its own client may retry, stream and fail over differently',
});

const fixedAddress = otherClient('kilo', 'its own client calls a fixed address outside the lab');

function section(provider: object, name: string): Readonly<Record<string, unknown>> {
  const value: unknown = Reflect.get(provider, name);
  return isPlainObject(value) ? value : {};
}

function coderaiReplacement(provider: ProviderJson): Replacement | undefined {
  const { broker_enabled = true, broker_mode, broker_preferred, registration_token, transport } = section(provider, 'coderai_config');
  // A connected worker takes precedence over HTTP. It can connect only with the registration token.
  if (broker_enabled && (broker_mode || broker_preferred || registration_token)) {
    return {
      runsAs: 'kilo',
      getsKey: true,
      assumed: 'a worker is connected to the CoderAI broker, every node reaches it in every outage, and it behaves like the type kilo',
      otherwise: "its chats wait for the worker and fail, on all nodes or on all but the worker's",
    };
  }
  const usesWebSocket = transport ? /^websocket$/i.test(String(transport)) : /^wss?:/i.test(provider.endpoint);
  return usesWebSocket ? { ...otherClient('kilo', 'the lab has no WebSocket bridge'), getsKey: true } : undefined;
}

function replacementFor(provider: ProviderJson, nodes: Nodes): Replacement | undefined {
  const { kind, hasNameError } = nodes;
  const { type } = provider;
  // A node fails to build these before it calls any address. So it does if the files require a key and give none.
  if (hasRejectedKey(provider) || (hasNameError && TYPES_WITH_NAME_ERROR.includes(type))) return undefined;
  if (fallsBackToLogin(provider)) {
    if (provider.api_key_required === true && type !== 'claude') return undefined;
    return login(type === 'codex' ? 'codex' : 'kilo', nodes);
  }
  if (type === 'kiro') return login('kilo', nodes);
  if (type === 'qwen') return section(provider, 'qwen_config')['api_key'] ? { ...fixedAddress, getsKey: true } : login('kilo', nodes);
  if (type === 'claude' || type === 'anthropic' || type === 'runpod') return fixedAddress;
  if (type === 'google') return kind === 'fake' ? otherClient('codex', 'only released nodes run this type') : undefined;
  if (type === 'coderai') return coderaiReplacement(provider);
  if (hasPlaceholderKey(provider) && [...KILO_TYPES, 'codex'].includes(type)) {
    return { runsAs: type, assumed: 'its server accepts the placeholder that it has as a key', otherwise: 'every call to it gets 401' };
  }
  return undefined;
}

function runnableProvider(provider: ProviderJson, nodes: Nodes): ProviderJson {
  const replacement = replacementFor(provider, nodes);
  if (replacement === undefined) return provider;
  return {
    ...provider,
    type: replacement.runsAs,
    ...(replacement.getsKey && { api_key: LAB_PROVIDER_KEY }),
    ...(/^ws:/.test(provider.endpoint) && { endpoint: provider.endpoint.replace(/^ws/, 'http') }),
  };
}

/** The other types wait for at least 5 minutes, which no application does. So does `coderai` by default. */
function withTimeout(provider: SpecProvider, running: ProviderJson | undefined): SpecProvider {
  if (provider.type === 'ollama') return { ...provider, timeoutSeconds: OLLAMA_TIMEOUT_SECONDS };
  const seconds = running?.type === 'coderai' ? SDK_CALLS * Number(section(running, 'coderai_config')['request_timeout']) : 0;
  return seconds > 0 && seconds < 300 ? { ...provider, timeoutSeconds: seconds } : provider;
}

export const stubNote = ({ provider, type, assumed, otherwise }: Stub): string =>
  `Provider ${provider} (${type}) is a stub. The lab assumes that ${assumed}. Otherwise, ${otherwise}.`;

function failureNotes(providers: readonly (readonly [string, ProviderJson])[], release: string, nodes: Nodes): readonly string[] {
  const note = (text: string, matches: (provider: ProviderJson) => boolean): readonly string[] => {
    const names = uniq(providers.filter(([, provider]) => matches(provider)).map(([id, { type }]) => `${id} (${type})`));
    return names.length === 0 ? [] : [`AISBF ${release} ${text}: ${names.join(', ')}.`];
  };
  return [
    ...note('fails every chat with providers of this type', ({ type }) => nodes.hasNameError && TYPES_WITH_NAME_ERROR.includes(type)),
    ...note('has no such type of provider', ({ type }) => !PROVIDER_TYPES.includes(type)),
  ];
}

/** Turns providers with their types as written into what this kind of node can run. A second call changes nothing. */
export function withProviderTypes(spec: LabSpec, kind: NodeKindName): LabSpec {
  const { config, contract, release } = spec;
  if (config === undefined) return { ...spec, providers: spec.providers.map((provider) => withTimeout(provider, undefined)) };
  const quirks = contract === 'playbook' ? [] : (releaseLike(release, RELEASES)?.quirks ?? []);
  const nodes = { kind, hasNameError: quirks.includes('openai-type-fails'), skipsUnusable: quirks.includes('unusable-member-skipped') };
  const written = [config.shared, ...Object.values(config.byNode)].flatMap((files) => Object.entries(files.providers));
  const found = written.flatMap(([id, provider]): readonly Stub[] => {
    const replacement = replacementFor(provider, nodes);
    return replacement === undefined ? [] : [{ provider: id, type: provider.type, ...pick(replacement, ['assumed', 'otherwise']) }];
  });
  const stubs = uniqBy([...(config.standIns ?? []), ...found], ({ provider }) => provider);
  const runnable = (files: TeamFiles): TeamFiles => ({
    ...files,
    providers: mapValues(files.providers, (provider) => runnableProvider(provider, nodes)),
  });
  const shared = runnable(config.shared);
  const notes = uniq([...config.notes, ...stubs.map(stubNote), ...failureNotes(written, release, nodes)]);
  return {
    ...spec,
    providers: spec.providers.map((provider) => withTimeout(provider, shared.providers[provider.id])),
    config: { ...config, shared, byNode: mapValues(config.byNode, runnable), standIns: stubs, notes },
  };
}
