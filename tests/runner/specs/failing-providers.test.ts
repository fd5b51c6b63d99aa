import { expect, test } from 'vitest';
import { fingerprintOf, identify, standsFor } from '../../../packages/aisbf-check/src/model/fingerprint.js';
import { completion, type Reply, type Respond, runSpecs } from './scripted-cluster.js';

const OUTAGE = 'Error code: 503 - The service is unavailable.';
const WRONG_KEY = 'Error code: 401 - This API key is not valid.';
const NO_CREDIT = "Error code: 402 - {'error': {'message': 'No credit left.', 'code': 'insufficient_quota'}}";
const NO_CONNECTION = 'Connection error.';
const IN_COOLDOWN = 'Provider temporarily unavailable';

/** The errors of providers, by `PROVIDER` or by `PROVIDER@NODE`. */
type Errors = Readonly<Record<string, string>>;

function failedRotation(members: readonly string[], lastError: string): Reply {
  const states = members.map((member) => `• ${member}: Available (failures: 1)`).join('\n');
  const content = `All providers in rotation 'r' failed after 5 attempts. Details:\n\n**Last error:**\n${lastError}\n\n**Provider status:**\n${states}`;
  return {
    ...completion(
      { content },
      { id: 'error-r-1', object: 'chat.completion', aisbf_error: true, error_details: [], rotation_id: 'r', attempted_count: 2 },
    ),
    status: 429,
  };
}

/** Nodes whose rotation `r` tries its members in their order, and quotes the last error. */
const nodesWith =
  (members: readonly string[], errors: Errors): Respond =>
  ({ node, method, url, body }) => {
    const models = members.map((provider_id, index) => ({ name: 'm', provider_id, weight: 10 - index, rate_limit: null }));
    const providers = Object.fromEntries(members.map((id) => [id, { endpoint: null, type: 'openai' }]));
    if (method !== 'POST')
      return { json: url.startsWith('/api/rotations') ? { r: { model_name: 'r', models } } : { status: 'ok', providers } };
    const errorOf = (provider: string) => errors[`${provider}@${node}`] ?? errors[provider];
    const [called = ''] = String(JSON.parse(body.toString()).model).split('/');
    const failures = (called === 'rotation' ? members : [called]).map(errorOf);
    if (failures.includes(undefined)) return completion({ content: 'ok' });
    if (called === 'rotation') return failedRotation(members, failures.findLast((error) => error !== IN_COOLDOWN) ?? 'None');
    return { status: failures[0] === IN_COOLDOWN ? 503 : 500, json: { detail: failures[0] } };
  };

async function findingsOf(models: readonly string[], members: readonly string[], errors: Errors) {
  const specs = models.map((model) => `- { name: "${model}", as: ops, chat: { model: "${model}", prompt: Hi } }`).join('\n');
  const { document } = await runSpecs(specs, nodesWith(members, errors), { allow: ['spends'], quick: true });
  return document.findings.toSorted((a, b) => fingerprintOf(a).localeCompare(fingerprintOf(b)));
}

const down = (provider: string) => [`error provider-down: provider ${provider}`, /503/, /endpoint/] as const;
const rejectsKey = (provider: string) => [`error provider-rejects-calls: provider ${provider}`, /401/, /key/] as const;

// Each row ends with the finding that 0.1.1 gave. Its alert may be open, so some finding must still stand for it.
test.each([
  [
    'an outage and a wrong key',
    ['rotation/r'],
    ['alpha', 'beta'],
    { alpha: OUTAGE, beta: WRONG_KEY },
    [down('alpha'), rejectsKey('beta')],
    'provider-down: provider alpha',
  ],
  [
    'a wrong key and an outage',
    ['rotation/r'],
    ['alpha', 'beta'],
    { alpha: WRONG_KEY, beta: OUTAGE },
    [down('beta'), rejectsKey('alpha')],
    'provider-rejects-calls: provider alpha',
  ],
  [
    'three faults',
    ['rotation/r'],
    ['alpha', 'beta', 'gamma'],
    { alpha: OUTAGE, beta: WRONG_KEY, gamma: NO_CREDIT },
    [down('alpha'), rejectsKey('beta'), ['error provider-rejects-calls: provider gamma', /No credit/, /billing/]],
    'provider-down: provider alpha',
  ],
  [
    'two outages',
    ['rotation/r'],
    ['alpha', 'beta'],
    { alpha: OUTAGE, beta: OUTAGE },
    [down('alpha'), down('beta')],
    'provider-down: provider alpha',
  ],
  [
    'an outage, and a wrong key on one node',
    ['rotation/r'],
    ['alpha', 'beta'],
    { alpha: OUTAGE, 'beta@n2': WRONG_KEY },
    [
      ['error node-cannot-reach-provider: node n2,provider beta', /401/, /key/],
      [expect.stringMatching(/provider-down.*: provider alpha$/), /503/, /endpoint/],
    ],
    'provider-down-covered: provider alpha',
  ],
  [
    'a cooldown from before the run, and a wrong key',
    ['rotation/r'],
    ['alpha', 'beta'],
    { alpha: IN_COOLDOWN, beta: WRONG_KEY },
    [rejectsKey('beta'), ['error provider-unavailable: provider alpha', /unavailable/, /cooldown/]],
    'provider-rejects-calls: provider beta',
  ],
  [
    'two faults of providers that specs call directly',
    ['alpha/m', 'beta/m'],
    ['alpha', 'beta'],
    { alpha: OUTAGE, beta: WRONG_KEY },
    [
      [
        'critical every-chat-fails: everything *',
        /^alpha: .*503.*\n(.*\n)*beta: .*401|^beta: .*401.*\n(.*\n)*alpha: .*503/m,
        /endpoint of alpha.*with beta whether the key/,
      ],
    ],
    'every-chat-fails: everything *',
  ],
  [
    'one fault of all providers that specs call directly',
    ['alpha/m', 'beta/m'],
    ['alpha', 'beta'],
    { alpha: NO_CONNECTION, beta: NO_CONNECTION },
    [['critical every-chat-fails: everything *', /Connection error/, /machine/]],
    'every-chat-fails: everything *',
  ],
  [
    'wrong keys, for which each provider has its own status',
    ['alpha/m', 'beta/m'],
    ['alpha', 'beta'],
    { alpha: 'Error code: 400 - API key not valid. Please pass a valid API key.', beta: WRONG_KEY },
    [['critical every-chat-fails: everything *', /API key/, /^(?!Check each provider separately).*key/]],
    'every-chat-fails: everything *',
  ],
  [
    'a node that reaches no provider',
    ['rotation/r'],
    ['alpha', 'beta'],
    { 'alpha@n2': NO_CONNECTION, 'beta@n2': NO_CONNECTION },
    [['error provider-intermittent: provider alpha', /Connection error/, /n2/]],
    'provider-intermittent: provider alpha',
  ],
  [
    'two faults beside a member that works',
    ['rotation/r'],
    ['alpha', 'beta', 'gamma'],
    { alpha: OUTAGE, beta: WRONG_KEY },
    [
      ['warning provider-down-covered: provider alpha', /503/, /endpoint/],
      ['warning provider-rejects-calls: provider beta', /401/, /key/],
    ],
    'provider-down-covered: provider alpha',
  ],
] as const)('%s', async (_, models, members, errors, expected, former) => {
  const findings = await findingsOf(models, members, errors);
  expect(
    findings.map((finding) => [`${finding.severity} ${fingerprintOf(finding)}`, finding.evidence.facts.join('\n'), finding.firstCheck]),
  ).toEqual(expected.map(([name, error, advice]) => [name, expect.stringMatching(error), expect.stringMatching(advice)]));
  expect(findings.some((finding) => standsFor(identify(finding), former))).toBe(true);
});

test('a cooldown that the run started is no further cause', async () => {
  const errors: Record<string, string> = { alpha: OUTAGE, beta: WRONG_KEY };
  const nodes = nodesWith(['alpha', 'beta'], errors);
  const respond: Respond = (request) => {
    const reply = nodes(request);
    if (request.body.includes('alpha/m')) errors['alpha'] = IN_COOLDOWN;
    return reply;
  };
  const { findings } = await runSpecs('- { name: a, as: ops, chat: { model: rotation/r, prompt: Hi } }', respond, { allow: ['spends'] });
  expect(findings.map(({ id, suspects }) => `${id} ${suspects}`).toSorted()).toEqual([
    'provider-down alpha',
    'provider-rejects-calls beta',
  ]);
});

test("the comparison under a provider's finding has no direct chat with another failing provider", async () => {
  const nodes = nodesWith(['alpha', 'beta'], { alpha: OUTAGE, beta: WRONG_KEY });
  const { document } = await runSpecs('- { name: a, as: ops, chat: { model: rotation/r, prompt: Hi } }', nodes, { allow: ['spends'] });
  const shown = JSON.stringify(document.differences?.filter(({ finding }) => finding === 'provider-down: provider alpha'));
  expect(shown).toContain('alpha/m');
  expect(shown).not.toContain('beta/m');
});
