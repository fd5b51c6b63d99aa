import type { AutoselectJson, NodeSetup, ProviderJson, RotationJson } from '../../../packages/lab/src/generated-files/node-files.js';

/**
 * Each test has a provider of its own, because it leaves that provider in cooldown. All share the endpoint of `FAILING`.
 * The rotation `NAME` contains the provider and then the spare; `only-NAME` contains the provider alone.
 */
const FIRST_MEMBERS = ['refuses', 'e500', 'e429', 'retry-after', 'slow', 'stream-refuses', 'stream-500', 'stream-429', 'brief', 'dead'];

export const FAILING = 'beta';
export const HEALTHY = 'gamma';
export const COOLDOWN_SECONDS = 300;

const provider = (id: string, upstream: string, more: Partial<ProviderJson> = {}): ProviderJson => ({
  id,
  name: id,
  type: 'kilo',
  endpoint: `http://${upstream}.internal/v1`,
  api_key_required: true,
  api_key: 'sk-lab-upstream',
  default_error_cooldown: id === 'brief' ? 1 : COOLDOWN_SECONDS,
  models: [{ name: 'chat-model' }],
  ...more,
});

const rotation = (id: string, ...members: readonly string[]): RotationJson => ({
  model_name: id,
  providers: members.map((member, index) => {
    const [providerId = '', name = 'chat-model'] = member.split('/');
    return { provider_id: providerId, models: [{ name, weight: 10 - index }] };
  }),
});

const autoselect = (id: string, choices: readonly string[], selector = 'spare'): AutoselectJson => ({
  model_name: id,
  description: id,
  selection_model: `${selector}/chat-model`,
  fallback: 'healthy',
  available_models: choices.map((choice, priority) => ({ model_id: choice, description: choice, priority })),
});

const PROVIDERS = [
  ...FIRST_MEMBERS.map((id) => provider(id, FAILING)),
  provider('dead-selector', FAILING, { api_key_required: false }),
  provider('keyed-selector', FAILING),
  provider('spare', HEALTHY),
  provider('keyless', HEALTHY, { api_key_required: false }),
];

const ROTATIONS = [
  ...FIRST_MEMBERS.flatMap((id) => [rotation(id, id, 'spare'), rotation(`only-${id}`, id)]),
  rotation('healthy', 'spare'),
  rotation('nested', 'rotation/only-dead', 'rotation/missing', 'autoselect/two'),
  rotation('circle', 'rotation/circle', 'dead'),
];

const AUTOSELECTS = [
  autoselect('two', ['only-dead', 'healthy']),
  autoselect('fallback', ['only-dead']),
  autoselect('direct', ['only-dead', 'spare/chat-model']),
  autoselect('direct-keyless', ['only-dead', 'keyless/chat-model']),
  autoselect('no-selector', ['healthy', 'only-dead'], 'dead-selector'),
  autoselect('keyed-selector', ['healthy', 'only-dead'], 'keyed-selector'),
];

export const withOutageRoutes = (setup: NodeSetup): NodeSetup => ({
  ...setup,
  providers: Object.fromEntries(PROVIDERS.map((entry) => [entry.id, entry])),
  rotations: Object.fromEntries(ROTATIONS.map((entry) => [entry.model_name, entry])),
  autoselects: Object.fromEntries(AUTOSELECTS.map((entry) => [entry.model_name, entry])),
});
