import { newSecret, pick, SECRET_NAMES, textWithSecret } from '../../../packages/aisbf-check/testing/record/planted-secrets.js';
import { seededRandom } from '../../../packages/lab/src/topology/seeded-random.js';
import type { Received, Reply } from '../../runner/specs/scripted-cluster.js';

// Generates specs and responses that have a private word at every position, and a secret of some shape.

type Random = () => number;

const WORD = 'Zorvanek';
const NUMBER = 918273645;
const SECRET_NUMBER = 5647382910;
/** Also matches a part of the word, as a shortened quotation has it. */
export const PRIVATE = /zorv|anek|9182736/i;
export const SECRET = /Zq7x|5647382910/;

const TEXTS = [
  WORD,
  `I am ${WORD}, order ${NUMBER}`,
  `x\n• ${WORD}: failures: 2\n'${WORD}'`,
  `{"${WORD}": "${WORD}"}`,
  `${WORD} `.repeat(80),
];
const text = (random: Random): string => pick(random, TEXTS);
const data = (random: Random) => ({ [WORD]: [text(random), NUMBER], value: { [WORD]: text(random) }, id: WORD });

const SECRET_SHAPES: readonly ((name: string, secret: string, random: Random) => unknown)[] = [
  (name, secret) => ({ [name]: secret }),
  (name, secret) => ({
    raw_headers: [
      ['accept', '*/*'],
      [name, secret],
    ],
  }),
  (name, secret) => ({ headers: [{ Key: name, Value: secret }] }),
  (name, secret) => ({ argv: ['run', `--${name}`, secret] }),
  (name, secret) => ({ rawHeaders: ['accept', '*/*', name, secret] }),
  (name, secret) => ({ attributes: [{ key: name, value: { stringValue: secret } }] }),
  (name, secret) => ({ properties: { [name]: { type: 'string', default: secret, anyOf: [{ const: secret }], examples: [secret] } } }),
  (_, secret) => ({ api_keys: { [secret]: 'alice' } }),
  () => ({ password: SECRET_NUMBER }),
  (name, secret) => ({ arguments: JSON.stringify({ password: SECRET_NUMBER, headers: [[name, secret]] }) }),
  (name, secret) => ({ note: `[(b'${name}', b'${secret}')] <${name}>${secret}</${name}> run --${name} ${secret}` }),
  (_name, _secret, random) => ({ note: textWithSecret(random) }),
];
/** A response is searched as text, where an item of a flat list and the name of a field may be the id of a provider. */
const SHAPES_IN_RESPONSES = SECRET_SHAPES.filter((_, index) => ![3, 4, 5, 7].includes(index));

const secretOf = (random: Random, shapes = SECRET_SHAPES): unknown =>
  pick(random, shapes)(pick(random, SECRET_NAMES), newSecret(random), random);

const CHAT_EXPECTATIONS = [
  { content: { contains: 'Regards' } },
  { content: { not: { matches: '[A-Z].{7}' } } },
  { contentJson: { value: 1 } },
  { contentSchema: { type: 'object', additionalProperties: false } },
  { json: { 'choices[0].message.reasoning_content': { contains: 'policy' } } },
  { toolCall: 'lookup' },
  { toolCall: { exactly: ['lookup'] } },
  { toolCall: false },
  { finishReason: 'stop' },
  { answeredBy: 'other' },
  { sameOnAllNodes: 'id' },
  { refused: true },
];
const HTTP_EXPECTATIONS = [
  { json: { value: { a: 1 } } },
  { json: { valeu: { not: 1 } } },
  { headers: { etag: 'a' } },
  { body: { contains: 'Regards' } },
  { schema: { type: 'object', additionalProperties: false } },
  { sameOnAllNodes: true },
  { status: '4xx' },
];

function chatStep(random: Random, id: string, metadata: unknown) {
  const call = { id: WORD, type: 'function', function: { name: WORD, arguments: JSON.stringify(data(random)) } };
  const image = { type: 'image_url', image_url: { url: `https://example.test/${WORD}` } };
  const messages = [
    { role: WORD, name: WORD, content: text(random) },
    { role: 'assistant', content: null, tool_calls: [call] },
    { role: 'user', content: [{ type: 'text', text: text(random) }, image] },
  ];
  const tool = { type: 'function', function: { name: WORD, description: text(random), parameters: { type: 'object', required: [WORD] } } };
  const chat = {
    model: `${id}/m`,
    messages,
    tools: [tool],
    stream: random() < 0.4,
    user: WORD,
    stop: [WORD],
    [WORD]: data(random),
    metadata,
  };
  return { chat, forceStream: true, expect: pick(random, CHAT_EXPECTATIONS) };
}

function requestStep(random: Random, id: string, metadata: unknown) {
  const bodies = [{ json: { ...data(random), metadata } }, { form: { [WORD]: WORD } }, { multipart: { [WORD]: WORD } }, { body: WORD }, {}];
  const parts = { query: { [WORD]: WORD, id }, headers: { [`x-${WORD}`]: WORD }, ...pick(random, bodies) };
  const path = pick(random, ['/mcp/tools/call', `/customers/${WORD}/${NUMBER}`]);
  return { request: `POST ${path}`, effect: 'read', ...parts, expect: pick(random, HTTP_EXPECTATIONS) };
}

/** The word reaches the second step only through a capture. */
const capturingSteps = (_random: Random, id: string) => ({
  steps: [
    { request: `GET /first?id=${id}`, capture: { found: 'id' } },
    { request: `GET /second/{{found}}?id=${id}`, expect: { json: { value: 'not {{found}}' } } },
  ],
});

function completionOf(random: Random, isStream: boolean, extra: unknown): Reply {
  const call = { index: 0, id: WORD, type: 'function', function: { name: `${WORD}2`, arguments: pick(random, [WORD, `{"a":"${WORD}"}`]) } };
  const parts = [{ content: text(random) }, { content: '', refusal: WORD }, { content: null, tool_calls: [call] }];
  const message = { role: 'assistant', reasoning_content: text(random), ...pick(random, parts) };
  const choices = [{ index: 0, [isStream ? 'delta' : 'message']: message, finish_reason: pick(random, [WORD, 'length']) }];
  const failover = { aisbf_failover: { switched: true, used: { provider: WORD } } };
  const json = { id: `ollama-${WORD}-${random()}`, model: `${WORD}/${WORD}`, choices, extra, ...(random() < 0.3 && failover) };
  return isStream
    ? { headers: { 'content-type': 'text/event-stream' }, text: `data: ${JSON.stringify(json)}\n\ndata: [DONE]\n\n` }
    : { json };
}

function errorOf(random: Random, echo: string): Reply {
  const quoted = `Error code: 400 - {'error': {'message': '${WORD}', 'code': '${WORD}', 'param': '${WORD}_field'}}`;
  const content = `All providers in rotation '${WORD}' failed after 2 attempts\n• ${WORD}: failures: 1\n**Last error:**\n${quoted}`;
  const rotation = { id: WORD, object: 'chat.completion', aisbf_error: true, rotation_id: WORD, error_details: [WORD] };
  const events = { 'content-type': 'text/event-stream' };
  return pick<Reply>(random, [
    { status: 500, json: { detail: quoted } },
    { status: 500, json: { detail: `1146 (42S02): Table '${WORD}' doesn't exist` } },
    { status: 400, json: { detail: `bad input ${echo}` } },
    { status: 400, json: { detail: `Rotation ${WORD} not found` } },
    { status: 503, json: { detail: `Provider '${WORD}' is manually disabled by ${WORD}` } },
    { status: 422, json: { detail: [{ loc: [WORD], msg: WORD, type: WORD }] } },
    { status: 403, json: { error: text(random) } },
    { status: 429, json: { ...rotation, choices: [{ message: { content } }] } },
    { status: 502, headers: { 'content-type': 'text/html', server: WORD, 'www-authenticate': WORD }, text: `<title>${WORD}</title>` },
    { status: 302, headers: { location: `/${WORD}` } },
    { json: { error: { message: text(random), code: WORD } } },
    { headers: { 'content-type': `text/${WORD}` }, text: text(random) },
    { headers: events, text: `data: {"error": "${WORD}"}\n\n` },
    { headers: events, text: `data: ${WORD}\n\n` },
  ]);
}

export interface PlantedCases {
  readonly specFile: string;
  /** The values that hold the secrets of the requests, as JSON. */
  readonly sentSecrets: readonly string[];
  /** Returns undefined for a request of the run itself. */
  respond(request: Pick<Received, 'node' | 'url' | 'body'>): Reply | undefined;
}

/** Each chat has a provider of its own, so that no failure keeps another chat from being sent. */
export function plantedCases(seed: number, count: number): PlantedCases {
  const random = seededRandom(seed);
  const specs = Array.from({ length: count }, (_, index) => ({
    name: `spec ${index}`,
    as: 'ops',
    ...pick(random, [chatStep, chatStep, chatStep, requestStep, requestStep, capturingSteps])(random, `case${index}`, secretOf(random)),
  }));
  const bodies = specs.map((spec) => Object.values(spec).find((value) => typeof value === 'object' && 'metadata' in value));
  return {
    specFile: specs.map((spec) => `- ${JSON.stringify(spec)}\n`).join(''),
    sentSecrets: bodies.flatMap((body) => (typeof body === 'object' && 'metadata' in body ? JSON.stringify(body.metadata) : [])),
    respond({ node, url, body }) {
      const request = `${url} ${body}`;
      const [, index] = /case(\d+)/.exec(request) ?? [];
      if (index === undefined || !(PRIVATE.test(request) || url.startsWith('/first'))) return undefined;
      // In every second case, one node differs from the others.
      const choose = seededRandom(1000 * seed + 2 * Number(index) + Number(Number(index) % 2 === 0 && node === 'n2'));
      const extra = secretOf(choose, SHAPES_IN_RESPONSES);
      if (!url.startsWith('/first') && choose() < 0.5) return errorOf(choose, String(body));
      if (url.includes('/chat/')) return completionOf(choose, request.includes('"stream":true'), extra);
      return { headers: { etag: WORD, [`x-${WORD}`]: WORD }, json: { ...data(choose), extra, error: WORD } };
    },
  };
}
