import type { Observation } from 'aisbf-check/runs';
import { identity, range } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import type { Replay } from '../../../components/replay/replay.js';
import { Replayer } from '../../../components/replay/replayer.js';
import { metOwnCooldown } from '../cooldowns.js';
import { kindOf } from '../recorded-replay.js';
import { responseOfProvider, responseToClient } from '../recorded-response.js';
import { avoidedNodes, findOrigins, type Origins } from './find-origins.js';
import type { Diagnosed } from './random-failures.js';
import { errorOf } from './sent-request.js';
import { writeReplay } from './write-replay.js';

const NODES = ['n1', 'n2', 'n3'];
const PATH = '/api/v1/chat/completions';
const TICKET = 'How long can I return an order?';
const OTHER = 'Where is my parcel?';
const MEMBERS: Readonly<Record<string, readonly string[]>> = { 'rotation/shop': ['beta/chat', 'spare/chat'] };
const membersOf = (model: string) => MEMBERS[model] ?? [model];
const providerOf = (member: string) => member.split('/')[0] ?? '';

type Outcome = Observation['outcome'];

function http(status: number, body: object | string, raw?: string): Outcome {
  const isPage = typeof body === 'string';
  const headers = isPage ? { 'content-type': 'text/html', server: 'nginx' } : { 'content-type': 'application/json', server: 'uvicorn' };
  const servedBy = raw === undefined ? {} : { servedBy: { raw, node: raw.slice(-2) } };
  const text = isPage ? body : JSON.stringify(body);
  return { kind: 'answered', answer: { kind: 'http', status, headers, body: text, truncated: false, headersMs: 1, ...servedBy } };
}

const COMPLETION = {
  id: 'c',
  object: 'chat.completion',
  choices: [{ index: 0, message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }],
};
const ok = (raw?: string) => http(200, COMPLETION, raw);
const diskFull = (raw?: string) => http(507, { detail: 'No space left on device' }, raw);
const page = (status: number, raw?: string) => http(status, `<html><body><h1>${status}</h1></body></html>`, raw);
const fromProvider = (status: number, message = 'No.') => http(500, { detail: `Error code: ${status} - ${message}` });
const withoutResponse = (reason: 'reset' | 'refused' | 'headers-timeout'): Outcome => ({
  kind: 'unanswered',
  class: reason,
  message: reason,
});
const streamError = (error: string): Outcome => {
  const [headers, body] = [{ 'content-type': 'text/event-stream' }, `data: ${JSON.stringify({ error })}\n\n`];
  return { kind: 'answered', answer: { kind: 'http', status: 200, headers, body, truncated: false, headersMs: 1 } };
};
const WITHHELD: Outcome = { kind: 'withheld', because: 'would-trip-cooldown', detail: '' };

function chat(to: string, model: string, prompt: string, outcome: Outcome): Observation {
  const isSpec = prompt === TICKET || prompt === OTHER;
  const isDirect = to !== 'balancer';
  return {
    question: {
      kind: 'http',
      key: `${to} ${model} ${prompt}`,
      effect: 'spends',
      factors: isDirect ? { node: to, entry: 'direct' } : { entry: 'balancer' },
      to: isDirect ? { kind: 'node', id: to } : { kind: 'balancer' },
      bearer: { kind: 'identity', id: 'ops' },
      method: 'POST',
      path: PATH,
      body: { model, messages: [{ role: 'user', content: prompt }] },
      chat: { kind: 'direct', providers: membersOf(model).map(providerOf), ...(isSpec && { declared: { route: model, call: prompt } }) },
      ...(isSpec && { step: {} }),
    },
    outcome,
    attempt: 1,
    round: 1,
    at: '2026-01-01T00:00:00.000Z',
    atMs: 0,
    durationMs: 1,
  };
}

const onNodes = (model: string, prompt: string, outcomes: readonly Outcome[]) =>
  outcomes.map((outcome, index) => chat(`n${index + 1}`, model, prompt, outcome));
const specs = (...outcomes: readonly Outcome[]) => onNodes('beta/chat', TICKET, outcomes);
const controls = (model: string, ...outcomes: readonly Outcome[]) => onNodes(model, 'Say ok.', outcomes);
const balanced = (...outcomes: readonly Outcome[]) => outcomes.map((outcome) => chat('balancer', 'beta/chat', TICKET, outcome));
const thrice = (outcome: Outcome) => [outcome, outcome, outcome];

function originsOf(observations: readonly Observation[], findings: readonly Diagnosed[] = []): Origins {
  const sent = observations.flatMap((observation) => {
    const kind = kindOf(observation, [TICKET, OTHER]);
    if (kind === undefined || metOwnCooldown(observations, observation)) return [];
    const ofProvider = responseOfProvider(observation);
    const response =
      ofProvider === undefined
        ? (responseToClient(observation) ?? { ending: 'reset' as const })
        : { ...ofProvider, isFromProvider: true as const };
    return [
      { observation, kind, failure: errorOf(observation) === undefined ? undefined : response, isControl: kind.contains === undefined },
    ];
  });
  return findOrigins(sent, observations, NODES, findings);
}

const replayOf = (observations: readonly Observation[], findings?: readonly Diagnosed[]): Replay =>
  writeReplay(originsOf(observations, findings), [TICKET], identity);

/** Follows chats through a round-robin balancer, a node and the members of their route. Returns who answered each, and how. */
async function applicationGets(replay: Replay, model = 'beta/chat', content = TICKET, count = NODES.length): Promise<string> {
  const replayer = new Replayer(replay, () => []);
  async function send(node: string, onClose: (listener: () => void) => void): Promise<string> {
    const request = (name: string) => {
      const json = { model: name, messages: [{ role: 'user', content }] };
      return { method: 'POST', url: PATH, headers: {}, body: Buffer.alloc(0), json, onClose };
    };
    const own = replayer.toClient(request(model), undefined, 'ops') ?? replayer.toClient(request(model), node, 'ops', 'balancer');
    if (own !== undefined) return String(own.status ?? own.ending);
    let last = '';
    for (const member of membersOf(model)) {
      const id = providerOf(member);
      const provider = { id, type: 'kilo', host: id, endpoint: `http://${id}/v1`, model: 'chat' } as const;
      const response = await replayer.toNode(request(member.slice(id.length + 1)), node, [provider]);
      if (response === undefined) return id;
      last = `${id}:${response.status ?? response.ending}`;
    }
    return last;
  }
  const results: string[] = [];
  for (const turn of range(count)) {
    const listeners: (() => void)[] = [];
    results.push(await send(NODES[turn % NODES.length] ?? '', (listener) => listeners.push(listener)));
    for (const close of listeners) close();
  }
  return results.join(' ');
}

describe('a client of the balancer', () => {
  const onSecond = specs(ok(), diskFull(), ok());
  const resetOnSecond = specs(ok(), withoutResponse('reset'), ok());
  test.each([
    [
      'every node failed, and the test of the balancer was withheld',
      [...specs(...thrice(diskFull())), ...balanced(WITHHELD)],
      '507 507 507',
    ],
    ['the test of the balancer reached a healthy node', [...onSecond, ...balanced(ok('n1'))], 'beta 507 beta'],
    ['the test of the balancer passed on an unknown node', [...onSecond, ...balanced(ok())], 'beta 507 beta'],
    ['the test of the balancer reached the failing node', [...onSecond, ...balanced(diskFull('n2'))], 'beta 507 beta'],
    ['the test of the balancer failed on an unknown node', [...onSecond, ...balanced(diskFull())], 'beta 507 beta'],
    ['the balancer passed the failure on in turn', [...onSecond, ...balanced(diskFull('n2'), ok('n3'), ok('n1'))], 'beta 507 beta'],
    ['the balancer made a page of a reset', [...resetOnSecond, ...balanced(page(503, 'n2'))], 'beta 503 beta'],
    ['the balancer tried another node', [...resetOnSecond, ...balanced(ok('n2, n3'))], 'beta beta beta'],
    ['the failing node served the balancer', [...onSecond, ...balanced(ok('n2'))], 'beta beta beta'],
    ['too many requests passed for chance', [...onSecond, ...balanced(...range(8).map(() => ok()))], 'beta beta beta'],
    ['only direct requests failed', [...specs(...thrice(page(403))), ...balanced(ok())], 'beta beta beta'],
    ['only the balancer failed', [...specs(...thrice(ok())), ...balanced(page(502))], '502 502 502'],
    ['the balancer had a failure of its own', [...onSecond, ...balanced(page(405))], '405 405 405'],
    ['the balancer sent everything to the failing node', [...onSecond, ...balanced(...thrice(diskFull('n2')))], '507 507 507'],
  ])('if %s', async (_situation, observations, expected) => {
    expect(await applicationGets(replayOf(observations))).toBe(expected);
  });

  test('does not meet a node that got none of its traffic', async () => {
    const others = range(8).map((turn) => chat('balancer', 'spare/chat', OTHER, ok(turn % 2 === 0 ? 'n1' : 'n3')));
    expect(await applicationGets(replayOf([...onSecond, ...balanced(WITHHELD), ...others]))).toBe('beta beta beta');
  });

  test('meets an intermittent failure at its rate, although the spec was sent once', async () => {
    const series = range(12).map((turn) => chat('balancer', 'spare/chat', 'Say ok.', turn % 3 === 0 ? page(502) : ok()));
    expect(await applicationGets(replayOf([...series, ...balanced(page(502))]), 'beta/chat', TICKET, 6)).toBe(
      '502 beta beta 502 beta beta',
    );
  });
});

describe('a failure of a node', () => {
  const full = controls('beta/chat', ok(), diskFull(), ok());
  const lacksRoute = controls('rotation/shop', ok(), http(400, { detail: "Rotation 'shop' not found. Available: []" }), ok());
  test.each([
    ['of a control chat', 'a withheld spec', [...full, ...specs(ok(), WITHHELD, ok())], 'beta/chat', TICKET, 'beta 507 beta'],
    ['of a control chat', 'another route', full, 'spare/chat', OTHER, 'spare 507 spare'],
    [
      'of a control chat',
      'a route that passed',
      [...full, ...controls('spare/chat', ...thrice(ok()))],
      'spare/chat',
      OTHER,
      'spare spare spare',
    ],
    ['of one route', 'another route', lacksRoute, 'spare/chat', OTHER, 'spare spare spare'],
    ['of one spec', 'another prompt', specs(...thrice(diskFull())), 'beta/chat', OTHER, 'beta beta beta'],
  ])('%s, for %s', async (_failure, _call, observations, model, prompt, expected) => {
    expect(await applicationGets(replayOf(observations), model, prompt)).toBe(expected);
  });
});

describe('a provider', () => {
  const down = controls('beta/chat', ...thrice(fromProvider(503)));
  const spare = controls('spare/chat', ...thrice(ok()));
  const downOnSecond = controls('beta/chat', ok(), fromProvider(503), ok());
  const refusesPrompt = specs(fromProvider(400), WITHHELD, WITHHELD);
  const lacksModel = controls('beta/large', ...thrice(fromProvider(404)));
  test.each([
    ['is down', [...down, ...specs(...thrice(WITHHELD))], 'beta/chat', TICKET, 'beta:503 beta:503 beta:503'],
    ['is down, for another model', down, 'beta/large', OTHER, 'beta:503 beta:503 beta:503'],
    ['is down, and its spare works', [...down, ...spare], 'rotation/shop', TICKET, 'spare spare spare'],
    [
      'is down, and so is its spare',
      [...down, ...controls('spare/chat', ...thrice(fromProvider(401)))],
      'rotation/shop',
      TICKET,
      'spare:401 spare:401 spare:401',
    ],
    ['is down for one node', downOnSecond, 'rotation/shop', TICKET, 'beta spare beta'],
    ['is down for one node, which the balancer hides', [...downOnSecond, ...balanced(ok('n2, n3'))], 'beta/chat', TICKET, 'beta beta beta'],
    [
      'is down, and the other controls were withheld',
      controls('beta/chat', fromProvider(503), WITHHELD, WITHHELD),
      'beta/chat',
      TICKET,
      'beta:503 beta:503 beta:503',
    ],
    [
      'hangs',
      [...controls('beta/chat', ...thrice(withoutResponse('headers-timeout'))), ...spare],
      'beta/large',
      TICKET,
      'beta:hang beta:hang beta:hang',
    ],
    [
      'failed once',
      [...controls('beta/chat', fromProvider(503)), ...controls('beta/chat', ...thrice(ok()))],
      'rotation/shop',
      TICKET,
      'beta beta beta',
    ],
    ['refuses one prompt', refusesPrompt, 'beta/chat', TICKET, 'beta:400 beta:400 beta:400'],
    ['refuses one prompt, for another prompt', refusesPrompt, 'beta/chat', OTHER, 'beta beta beta'],
    ['lacks one model', lacksModel, 'beta/large', TICKET, 'beta:404 beta:404 beta:404'],
    ['lacks one model, for another model', lacksModel, 'beta/chat', TICKET, 'beta beta beta'],
    [
      'forbids one model by name',
      controls('beta/large', ...thrice(fromProvider(403, 'No access to large.'))),
      'beta/chat',
      TICKET,
      'beta beta beta',
    ],
    [
      'fails one model and serves another',
      [...controls('beta/large', ...thrice(fromProvider(503))), ...specs(...thrice(ok()))],
      'beta/chat',
      TICKET,
      'beta beta beta',
    ],
  ])('%s', async (_situation, observations, model, prompt, expected) => {
    expect(await applicationGets(replayOf(observations), model, prompt)).toBe(expected);
  });
});

describe('a cooldown', () => {
  const inCooldown = http(503, { detail: 'Provider temporarily unavailable' });
  test.each([
    [
      'that a control chat started',
      [...controls('beta/chat', fromProvider(401)), ...specs(...thrice(inCooldown))],
      'beta:401 beta:401 beta:401',
    ],
    ['that the spec started', specs(fromProvider(400), inCooldown, inCooldown), 'beta:400 beta:400 beta:400'],
    ['that the run found in place', specs(...thrice(inCooldown)), '503 503 503'],
    [
      'beside the error of another provider',
      [...controls('spare/chat', fromProvider(401)), ...specs(...thrice(inCooldown))],
      '503 503 503',
    ],
  ])('%s', async (_situation, observations, expected) => {
    expect(await applicationGets(replayOf(observations))).toBe(expected);
  });
});

describe('a provider that fails intermittently', () => {
  const beta = { factor: 'provider', level: 'beta' } as const;
  const ofProvider: Diagnosed = { id: 'provider-intermittent', culprits: [beta] };
  const ofLink: Diagnosed = { ...ofProvider, culprits: [{ factor: 'node', level: 'n3' }, beta] };
  const busy = fromProvider(529);
  const lost = http(500, { detail: 'Connection error.' });
  const onThird = (outcome: Outcome) => [...specs(ok(), ok(), outcome), ...controls('beta/chat', ...thrice(ok()))];
  const onTwoNodes = [...specs(ok(), ok(), busy), ...controls('beta/chat', ok(), busy, WITHHELD), ...controls('beta/chat', ok())];

  async function failuresPerNode(observations: readonly Observation[], finding: Diagnosed, prompt = TICKET, model = 'beta/chat') {
    const results = (await applicationGets(replayOf(observations, [finding]), model, prompt, 13 * NODES.length)).split(' ');
    // The first round repeats the record, and the next 12 have the rate.
    const later = results.slice(NODES.length);
    return NODES.map((_, node) => later.filter((result, turn) => turn % NODES.length === node && result.includes(':')).length);
  }

  test.each([
    ['2 of 6 chats, on two nodes', onTwoNodes, ofProvider, [4, 4, 4]],
    ['1 of 6 chats, with its own status', onThird(busy), ofProvider, [2, 2, 2]],
    ['only control chats', [...specs(...thrice(ok())), ...controls('beta/chat', ok(), busy, busy)], ofProvider, [4, 4, 4]],
    ['only a chat through the balancer', [...specs(...thrice(ok())), ...balanced(busy)], ofProvider, [3, 3, 3]],
    ['1 of 2 chats of a node that the diagnosis suspects', onThird(busy), ofLink, [0, 0, 6]],
    ['1 of 2 chats of a node, without a status', onThird(lost), ofProvider, [0, 0, 6]],
    ['every chat of a node, in another finding', specs(ok(), ok(), busy), { ...ofLink, id: 'node-cannot-reach-provider' }, [0, 0, 12]],
  ])('fails %s', async (_situation, observations, finding, counts) => {
    expect(await failuresPerNode(observations, finding)).toEqual(counts);
  });

  test.each([
    ['without a status', lost],
    ['with a status', fromProvider(403)],
  ])('is cut off from a node whose only chats to two providers failed %s', async (_name, error) => {
    const chats = [...controls('beta/chat', ok(), ok(), error), ...controls('spare/chat', ok(), ok(), error)];
    expect(await failuresPerNode(chats, ofProvider, TICKET, 'rotation/shop')).toEqual([0, 0, 12]);
  });

  test('fails on every node if it returned its own error to the only chat of one', async () => {
    expect(await failuresPerNode(controls('beta/chat', ok(), ok(), busy), ofProvider)).toEqual([4, 4, 4]);
  });

  test('fails any prompt, and no other provider', async () => {
    expect(await failuresPerNode(onTwoNodes, ofProvider, OTHER)).toEqual([4, 4, 4]);
    expect(await failuresPerNode(onTwoNodes, ofProvider, OTHER, 'spare/chat')).toEqual([0, 0, 0]);
  });
});

describe('the balancer avoids a node', () => {
  const refused = withoutResponse('refused');
  const dead = specs(ok(), refused, ok());
  const passing = (count: number) => range(count).map(() => ok());
  test.each([
    ['that is dead, if too many requests passed for chance', [...dead, ...balanced(...passing(8))], ['n2']],
    ['that is dead, if it tried the next one', [...dead, ...balanced(ok('n2, n3'))], ['n2']],
    ['that returns errors, if it tried the next one', [...specs(ok(), diskFull(), ok()), ...balanced(ok('n2, n3'))], ['n2']],
    ['not if it kept the dead node', [...dead, ...balanced(page(502), ...passing(12))], []],
    ['not if few requests passed', [...dead, ...balanced(...passing(2))], []],
    ['not if its test was withheld', [...dead, ...balanced(WITHHELD)], []],
    ['not if that node served it', [...dead, ...balanced(ok('n2'))], []],
    ['not if no node failed', [...specs(...thrice(ok())), ...balanced(...range(8).map(() => ok('n1')))], []],
  ])('%s', (_situation, observations, expected) => {
    expect(avoidedNodes(originsOf(observations), NODES)).toEqual(expected);
  });
});

test.each([
  ['a plain chat', fromProvider(400, 'The prompt was filtered (violence).')],
  ['a stream', streamError('Kilo API streaming error (400): The prompt was filtered (violence).')],
  ['a stream of an SDK', streamError("Error code: 400 - {'error': {'message': 'The prompt was filtered (violence).'}}")],
])("the error of %s keeps the provider's status and message", (_name, outcome) => {
  expect(responseOfProvider(chat('n1', 'beta/chat', TICKET, outcome))).toMatchObject({
    status: 400,
    body: JSON.stringify({ error: { message: 'The prompt was filtered (violence).' } }),
  });
});
