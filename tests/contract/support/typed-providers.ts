import type { NodeSetup } from '../../../packages/lab/src/generated-files/node-files.js';

const server = (id: string, type: string) => ({
  id,
  name: id,
  type,
  endpoint: `http://${id}.invalid`,
  api_key_required: true,
  api_key: 'made-up',
  models: [{ name: 'm' }],
});

/** The lab starts one fake provider for each of these. The providers of the tests are copies, mostly of `first`, whose endpoint has no path. */
export const SERVERS = Object.fromEntries(
  Object.entries({ spare: 'kilo', first: 'ollama', keyed: 'kilo', silent: 'ollama', gemini: 'google' }).map(([id, type]) => [
    id,
    server(id, type),
  ]),
);

/** The SDK waits this long before it retries. */
const status = (code: number) => ({ kind: 'status', status: code, retryAfter: 0.01 }) as const;
const ANSWER = { kind: 'answer' } as const;

const CASES = [
  ['a direct chat', ANSWER, 'direct', false],
  ['a direct stream', ANSWER, 'direct', true],
  ['a stream of a rotation', ANSWER, 'rotation', true],
  ['429 in a rotation', status(429), 'rotation', false],
  ['429 for a stream of a rotation', status(429), 'rotation', true],
  ['401 for a stream of a rotation', status(401), 'rotation', true],
  ['a malformed stream in a rotation', { kind: 'broken-json' }, 'rotation', true],
] as const;

const KILO = ['served after 1', 'served after 1', 'served after 1', 'spare after 6', '429 after 1', 'spare after 1', 'empty after 1'];

/** For each of the cases: what the client gets, and after how many calls of the provider. */
const OUTCOMES = {
  kilo: KILO,
  kilocode: KILO,
  codex: ['served after 1', 'served after 1', 'served after 1', 'spare after 6', 'spare after 6', 'spare after 1', 'spare after 2'],
  coderai: ['served after 1', 'served after 1', 'error after 1', 'spare after 6', 'spare after 6', 'spare after 1', 'spare after 2'],
  ollama: ['served after 1', 'error after 0', 'spare after 0', '429 after 1', 'spare after 0', 'spare after 0', 'spare after 0'],
  google: ['served after 1', 'served after 1', 'served after 1', 'spare after 2', 'spare after 2', 'spare after 1', 'spare after 2'],
};

/** Each case has a provider of its own, because it may leave that provider in cooldown. */
export const CALLS = Object.entries(OUTCOMES).flatMap(([type, outcomes]) =>
  CASES.map(([title, behaviour, route, stream], index) => {
    return { id: `${type}-${index}`, type, title, behaviour, route, stream, outcome: outcomes[index] };
  }),
);

const NO_KEY = { api_key: '' };
const NEEDS_NO_KEY = { ...NO_KEY, api_key_required: false };
const PLACEHOLDER = { api_key: 'YOUR_API_KEY' };

/** A provider that a node cannot build fails its whole rotation, even as a spare. */
export const BUILDS = (
  [
    ['openai', 'a key', {}, 500],
    ['groq', 'a key', {}, 500],
    ['vllm', 'no need of a key', NEEDS_NO_KEY, 500],
    ['anthropic', 'a key', {}, 500],
    ['opnai', 'a key', {}, 500],
    ['google', 'no need of a key', NEEDS_NO_KEY, 500],
    ['google', 'a placeholder', PLACEHOLDER, 500],
    ['runpod', 'a placeholder', PLACEHOLDER, 500],
    ['kilo', 'no key', NO_KEY, 500],
    ['kilo', 'no login', NEEDS_NO_KEY, 500],
    ['kilo', 'the key "placeholder"', { api_key: 'placeholder' }, 500],
    ['kilo', 'a placeholder', PLACEHOLDER, 200],
    ['codex', 'no login', NEEDS_NO_KEY, 500],
    ['codex', 'a placeholder', PLACEHOLDER, 500],
    ['codex', 'another placeholder', { api_key: 'YOUR_OPENAI_API_KEY' }, 200],
    ['claude', 'no login', NEEDS_NO_KEY, 500],
    ['kiro', 'no login', NEEDS_NO_KEY, 500],
    ['qwen', 'no login', NEEDS_NO_KEY, 500],
    ['ollama', 'no key', NO_KEY, 200],
    ['coderai', 'no key', NO_KEY, 200],
    ['coderai', 'HTTP disabled', { coderai_config: { http_enabled: false } }, 500],
  ] as const
).map(([type, title, fields, status], index) => ({ id: `built-${index}`, type, title, fields, status }));

const rotation = (id: string, members: readonly string[]) => ({
  model_name: id,
  providers: members.map((provider_id, index) => ({ provider_id, models: [{ name: 'm', weight: 10 - index }] })),
});

/** Gives the node each type as written, which the lab would not do with every one of them. */
export function withTypedProviders(setup: NodeSetup): NodeSetup {
  const copy = (id: string, fields: object, original = 'first') => {
    const like = setup.providers[original];
    return like === undefined ? [] : [[id, { ...like, id, name: id, ...fields }] as const];
  };
  const providers = [
    ...CALLS.flatMap(({ id, type }) => copy(id, { type })),
    ...BUILDS.flatMap(({ id, type, fields }) => copy(id, { type, ...fields })),
    ...['codex', 'coderai', 'google'].flatMap((type) => copy(`${type}-unlisted`, { type, models: [] })),
    ...copy('impatient', { type: 'coderai', coderai_config: { request_timeout: 0.3 } }),
    ...copy('keyless', { api_key_required: false }, 'keyed'),
  ];
  const rotations = [...CALLS.map(({ id }) => rotation(id, [id, 'spare'])), ...BUILDS.map(({ id }) => rotation(id, ['spare', id]))];
  return {
    ...setup,
    providers: { ...setup.providers, ...Object.fromEntries(providers) },
    rotations: Object.fromEntries(rotations.map((entry) => [entry.model_name, entry])),
  };
}
