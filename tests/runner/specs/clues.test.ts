import { expect, test } from 'vitest';
import { nodeHealth } from '../../../packages/aisbf-check/src/checks/verify/node-health/check.js';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { recordedResults } from '../../../packages/lab/src/uses/reproduce/recorded-findings.js';
import { completion, type Received, type Reply, runSpecs } from './scripted-cluster.js';

const allow = ['spends'] as const;
const providers = { alpha: { endpoint: null, type: 'openai' }, beta: { endpoint: null, type: 'openai' } };

const spec = (model: string, fields = '', prompt = '') =>
  `- { name: a, as: ops, chat: { model: "${model}", prompt: "which bird? ${prompt}"${fields} }, expect: { content: heron } }`;

/** Nodes with the rotation `r`, on which every chat but that of the spec succeeds. */
const nodes =
  (answer: (model: string) => Reply, weightOfBeta = 1) =>
  ({ method, url, body }: Received): Reply => {
    if (method === 'POST') return body.includes('which bird?') ? answer(JSON.parse(body.toString()).model) : completion({ content: 'ok' });
    const models = [
      { name: 'large', provider_id: 'alpha', weight: 10, rate_limit: null },
      { name: 'small', provider_id: 'beta', weight: weightOfBeta, rate_limit: null },
    ];
    return { json: url.startsWith('/api/rotations') ? { r: { model_name: 'r', models } } : { status: 'ok', providers } };
  };

const endsWith = (reason: string): Reply => ({
  json: { choices: [{ message: { content: 'her' }, finish_reason: reason }], usage: { completion_tokens: 20 } },
});
const error = (detail: string): Reply => ({ status: 500, json: { detail } });
const BLOCKED = 'Prompt blocked by local security policy';
const JSON_MODE = ', response_format: { type: json_object }';

test.each([
  ['with a cut-off reply', JSON_MODE, endsWith('length'), /^Look for max_tokens and default_max_tokens/],
  ['with a cut-off reply', ', max_tokens: 20', endsWith('stop'), /^Have the application raise max_tokens/],
  ['with a filtered reply', '', endsWith('content_filter'), /content filter/],
  ['after nodes split its request', '', completion({ content: '' }, { aisbf_chunked: true, aisbf_total_chunks: 3 }), /max_request_tokens/],
  ['with an error of the nodes', '', error('508: Rotation delegation loop detected'), /node's log/],
  ["on the nodes' prompt scanner", '', error(`400: ${BLOCKED}`), /prompt_security/],
  ["on the nodes' prompt scanner", ', stream: true', { status: 400, json: { detail: BLOCKED } }, /prompt_security/],
])('a spec that fails %s blames no provider', async (seen, fields, reply, firstCheck) => {
  const respond = nodes(() => reply);
  const { document } = await runSpecs(spec('alpha/large', fields), respond, { allow, balancer: respond });
  expect(document.findings).toMatchObject([
    { title: `Spec "a" fails ${seen}`, culprits: [{ factor: 'spec' }], firstCheck: expect.stringMatching(firstCheck) },
  ]);
});

test('a prompt that arrived shorter is a fact, and its causes are only likely', async () => {
  const respond = nodes(() => completion({ content: 'no' }, { usage: { prompt_tokens: 9 } }));
  const [finding] = (await runSpecs(spec('alpha/large', '', 'word '.repeat(98)), respond, { allow })).document.findings;
  expect(finding).toMatchObject({ title: 'Spec "a" fails', likely: { length: 2 } });
  expect(finding?.evidence.facts).toContain('the request had 100 words, but the response counts 9 prompt tokens');
});

test.each([
  ['Spec "a" fails after an error with "alpha"', 1, {}, 'No birds.'],
  ['Spec "a" fails after an error with "alpha"', 1, { disambiguate: true }, 'Error code: 400 - No birds.'],
  ['Spec "a" fails', 10, {}, 'answered by'],
])('an answer of the second member gives: %s', async (title, weightOfBeta, options, fact) => {
  const answer = (model: string): Reply =>
    model === 'alpha/large'
      ? error("Error code: 400 - {'error': {'message': 'No birds.'}}")
      : completion({ content: 'no' }, { model: 'small-v2' });
  const { document } = await runSpecs(spec('rotation:r'), nodes(answer, weightOfBeta), { allow, ...options });
  expect(document.findings).toMatchObject([{ title }]);
  expect(document.findings[0]?.evidence.facts.join()).toContain(fact);
});

const TOOLS = ', tools: [{ type: function, function: { name: find } }]';
const UNAVAILABLE = 'Provider temporarily unavailable';
const IN_COOLDOWN = "Provider 'alpha' is in failure cooldown for another 299s";
const READ_LOG = /^Check the log of n\d to see why alpha did not serve/;

/** A spec with a chat to another model goes to no member directly, so it meets alpha first through the route. */
const afterOtherChat = (fields: string) =>
  spec('rotation:r', fields).replace(/chat: (.*) }$/, 'steps: [{ chat: { model: gamma/other, prompt: hi } }, { chat: $1 }] }');

test('an answer of the second member shows a failover, if no direct chat shows the error', async () => {
  const respond = nodes(() => completion({ content: 'no' }, { model: 'small-v2' }));
  const { document } = await runSpecs(afterOtherChat(''), respond, { allow });
  expect(document.findings).toMatchObject([{ title: 'Spec "a" fails after a failover from "alpha"' }]);
  expect(document.findings[0]?.evidence.facts.join()).toContain('alpha/large answered other chats in this run, but not this request');
});

test.each([
  ['Provider alpha did not serve a request with tools', UNAVAILABLE, TOOLS, 1, READ_LOG],
  ['Provider alpha did not serve a request with tools', IN_COOLDOWN, TOOLS, 1, READ_LOG],
  ['Every node refuses to call provider alpha', UNAVAILABLE, '', 1, READ_LOG],
  ['Provider alpha has reached its usage limit', "Provider 'alpha' is disabled by a usage limit for 9s", TOOLS, 1, /^Raise the quota/],
  // The route prefers beta here, so the spec never reached alpha.
  ['Every node refuses to call provider alpha', UNAVAILABLE, TOOLS, 20, /^Open the providers page/],
])('refusals that follow a spec give "%s" (%s)', async (title, detail, fields, weightOfBeta, firstCheck) => {
  const others = nodes(() => completion({ content: 'no' }, { model: 'small-v2' }), weightOfBeta);
  let isRefused = firstCheck !== READ_LOG;
  const respond = (request: Received): Reply => {
    isRefused ||= request.body.includes('rotation/r');
    return isRefused && request.body.includes('alpha/large') ? { status: 503, json: { detail } } : others(request);
  };
  const { document } = await runSpecs(afterOtherChat(fields), respond, { allow, quick: true, checks: [nodeHealth, specs] });
  expect(document.findings.filter(({ id }) => id === 'provider-unavailable')).toMatchObject([
    { title: expect.stringMatching(`^${title}$`), firstCheck: expect.stringMatching(firstCheck) },
  ]);
});

test.each([
  ['', /^The error names max_tokens, which the request does not contain/],
  [', max_tokens: 99999', /^Compare the request/],
])('an error about a field says whether the request had it (%s)', async (fields, firstCheck) => {
  const respond = nodes(() => error('Error code: 400 - max_tokens is too large'));
  const { document } = await runSpecs(spec('alpha/large', fields), respond, { allow });
  expect(document.findings[0]?.firstCheck).toMatch(firstCheck);
});

test.each([
  ["Client error '400 Bad Request' for url 'http://llm_gateway/main_eu/v1'", /^Compare the request/],
  ['Error code: 400 - main_eu rejects this request', /^Compare the request/],
  ['Error code: 400 - small_model rejects this request', /^Compare the request/],
  ['Error code: 400 - main_eu: max_tokens is too large', /^The error names max_tokens,/],
])('the name of a provider or model is not taken for a field: %s', async (detail, firstCheck) => {
  const respond = (request: Received): Reply =>
    JSON.parse(
      JSON.stringify(nodes(() => error(detail))(request))
        .replaceAll('alpha', 'main_eu')
        .replaceAll('"small"', '"small_model"'),
    );
  const { document } = await runSpecs(spec('rotation:r'), respond, { allow });
  expect(document.findings[0]?.firstCheck).toMatch(firstCheck);
});

test.each([
  ['one node blocks it', (node: string) => (node === 'n2' ? `400: ${BLOCKED}` : undefined), true],
  ['the provider blocks it', () => `Error code: 400 - ${BLOCKED}`, false],
])('prompt_security is named only for the scanner of the nodes: %s', async (_, errorOn, isNamed) => {
  const respond = (request: Received): Reply => {
    const detail = errorOn(request.node);
    return nodes(() => (detail === undefined ? completion({ content: 'heron' }) : error(detail)))(request);
  };
  const { document } = await runSpecs(spec('alpha/large'), respond, { allow });
  expect(document.findings.map(({ firstCheck }) => firstCheck.includes('prompt_security'))).toEqual([isNamed]);
});

test("a declared route whose prompt the nodes' scanner blocks names prompt_security", async () => {
  const clusterKeys = 'routes: [{ id: x, model: alpha/large, identities: [ops], expect: { prompt: "which bird?" } }]';
  const respond = nodes(() => error(`400: ${BLOCKED}`));
  const { document } = await runSpecs('- { name: a, request: GET / }', respond, { allow, clusterKeys, checks: [routeMatrix] });
  expect(document.findings).toMatchObject([{ firstCheck: expect.stringContaining('prompt_security') }]);
});

test.each([
  'chat: { model: alpha/meta/large, prompt: Hi }',
  'request: POST /api/u/alice/chat/completions, json: { model: alpha/meta/large, messages: [{ role: user, content: Hi }] }',
])("a second slash in a model is a market reference on a user's path: %s", async (step) => {
  const others = nodes(() => completion({ content: 'ok' }));
  const respond = (request: Received): Reply =>
    request.url === '/api/u/alice/chat/completions' ? { status: 404, json: { detail: 'Not found' } } : others(request);
  const { document } = await runSpecs(`- { name: a, as: [alice], ${step} }`, respond, { allow });
  expect(document.findings).toMatchObject([{ title: expect.stringContaining('market reference') }]);
});

test('a route whose member is not found is not called missing', async () => {
  const respond = nodes(() => ({ status: 400, json: { detail: 'Rotation old not found' } }));
  const { findings } = await runSpecs(spec('rotation:r'), respond, { allow });
  expect(findings).toMatchObject([{ title: 'Route "r" refers to "old", which nodes do not find' }]);
});

test('a rotation that neither calls nor skips its only member blames no provider', async () => {
  const details = ['**Total providers in rotation:** 1', '**Providers skipped (rate limited):** 0'];
  const fields = {
    id: 'error-r-1',
    object: 'chat.completion',
    model: 'r',
    created: 1,
    aisbf_error: true,
    rotation_id: 'r',
    error_details: details,
  };
  const others = nodes(() => ({ status: 429, ...completion({ content: "All providers in rotation 'r' failed. Details:" }, fields) }));
  const rotations = { r: { model_name: 'r', models: [{ name: 'large', provider_id: 'alpha' }] } };
  const respond = (request: Received): Reply => (request.url.startsWith('/api/rotations') ? { json: rotations } : others(request));
  const { document } = await runSpecs(spec('rotation:r'), respond, { allow });
  expect(document.findings).toMatchObject([{ title: 'Spec "a" fails without a call to a provider', culprits: [{ factor: 'spec' }] }]);
});

test('a limit that rejects the first request is not blamed on the run', async () => {
  const limited = { status: 429, headers: { 'retry-after': '3000' }, json: { error: 'Too many requests', retry_after: 3000 } };
  const respond = ({ url }: Received): Reply => (url.startsWith('/api') ? limited : { json: { status: 'ok' } });
  const { document } = await runSpecs(spec('alpha/large'), respond, { allow });
  expect(document.findings).toMatchObject([
    { title: 'Every node rate-limits the token of "ops" (HTTP 429)', fix: null, firstCheck: expect.stringContaining('already used up') },
  ]);
});

/** The first chat fails with this error, and starts a cooldown that leaves no control. */
function coolingDownAfter(lastError: string) {
  let isCooling = false;
  const failed = (summary: string, details: readonly string[], more: object): Reply => ({
    status: 429,
    ...completion(
      { content: `All providers in rotation 'r' ${summary}. Details:\n\n${details.join('\n')}` },
      {
        id: 'error-r-1',
        object: 'chat.completion',
        model: 'r',
        created: 1,
        aisbf_error: true,
        rotation_id: 'r',
        error_details: details,
        ...more,
      },
    ),
  });
  const status = '• alpha: Rate limited (cooldown: 299s remaining, failures: 3)';
  return ({ method, url, body }: Received): Reply => {
    const rotations = { r: { model_name: 'r', models: [{ name: 'large', provider_id: 'alpha' }] } };
    if (method === 'GET') return { json: url.startsWith('/api/rotations') ? rotations : { status: 'ok', providers } };
    if (!body.includes('which bird?')) return { status: 503, json: { detail: 'Provider temporarily unavailable' } };
    if (isCooling) return failed('failed', ['**Skipped providers:**', status], {});
    isCooling = true;
    return failed('failed after 5 attempts', ['**Last error:**', lastError, '**Provider status:**', status], { attempted_count: 0 });
  };
}

test.each([
  ['chunk_size must be > 0, got -100', /^A spec fails before or during the call to "alpha"/],
  ["'int' object is not callable", /^A spec fails before or during the call to "alpha"/],
  ['Error code: 500 - overloaded', /provider alpha fail/i],
  ['Connection error.', /provider alpha fail/i],
])('without a control, the error "%s" gives %s', async (lastError, title) => {
  const { findings } = await runSpecs(spec('rotation:r'), coolingDownAfter(lastError), { allow });
  const direct = await runSpecs(
    spec('alpha/large'),
    nodes(() => error(lastError)),
    { allow },
  );
  expect([...findings, ...direct.findings].map((finding) => finding.title)).toEqual(Array(2).fill(expect.stringMatching(title)));
});

test('a reproduction must show the error that started a cooldown, and any failure for the chats after it', async () => {
  const run = await runSpecs(spec('rotation:r'), coolingDownAfter("'int' object is not callable"), { allow });
  const [finding] = recordedResults(run, [], true).findings;
  expect(finding?.failures.map(({ matchesAnyFailure }) => matchesAnyFailure)).toEqual([false, true, true]);
});

test('a chat field named constructor is no clue, and does not hide the dropped field that is one', async () => {
  const respond = nodes(() => completion({ content: 'no' }));
  const { document } = await runSpecs(spec('alpha/large', `${JSON_MODE}, constructor: x`), respond, { allow });
  const failure = document.findings.find(({ id }) => id === 'spec-fails');
  expect(failure?.evidence.facts).toContain('nodes of this release drop response_format from every request');
});
