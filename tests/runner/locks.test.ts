// Since AISBF 0.100.0, one 401 or 403 through a rotation locks a provider on that node, and a provider may limit its direct calls.

import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace, type Workspace } from '../cli/command-line.js';
import { startForwardProxy } from '../support/forward-proxy.js';
import { provider, teamLabOptions } from '../support/team-labs.js';

const entry = (member: string, weight: number) => {
  const [id, name = `${id}-model`] = member.split('/');
  return { provider_id: id, models: [{ name, weight }] };
};
const MEMBERS = {
  support: [entry('main', 10), entry('spare', 5)],
  small: [entry('main/small', 10), entry('spare', 5)],
  even: [entry('main', 1), entry('spare', 1)],
  hidden: [{ ...entry('solo', 10), enabled: false }, entry('main/small', 5), entry('spare', 1)],
  gap: [entry('main', 10), { ...entry('solo', 7), enabled: false }, entry('spare', 5)],
  lonely: [entry('solo', 10), entry('spare', 5)],
  alone: [entry('solo', 1)],
  keyless: [entry('open', 10), entry('spare', 5)],
  thrifty: [entry('capped', 10), entry('spare', 5)],
  shared: [entry('capped', 1), entry('spare', 1)],
};
const FILES = {
  providers: {
    providers: {
      ...provider('main', { models: [{ name: 'main-model' }, { name: 'small' }] }),
      ...provider('spare'),
      ...provider('solo'),
      ...provider('open', { api_key_required: false }),
      ...provider('capped', { client_rate_limit_rph: 2 }),
    },
  },
  rotations: { rotations: mapValues(MEMBERS, (providers, id) => ({ model_name: id, providers })) },
};
const IDENTITIES = [
  { id: 'ops', kind: 'global', token: `\${AISBF_TOKEN_OPS}` },
  { username: 'bot', role: 'admin', token: `\${AISBF_TOKEN_BOT}` },
  { username: 'guest', token: `\${AISBF_TOKEN_GUEST}` },
];

let lab: Lab;
let place: Workspace;
beforeAll(async () => {
  place = await aWorkspace();
  const team = { files: FILES, nodes: 3, cluster: { release: '0.100.0', identities: IDENTITIES } };
  lab = await startLab({ ...(await teamLabOptions(team, join(place.folder, 'team'))), engine: 'native' });
});
afterAll(() => Promise.all([lab?.stop(), place?.[Symbol.asyncDispose]()]));
beforeEach(() => lab.reset());

async function runRelease(release: string, ids = lab.nodes.map(({ id }) => id)): Promise<void> {
  const nodes = lab.nodes.filter(({ id }) => ids.includes(id));
  async function apply(fields: object): Promise<void> {
    for (const node of nodes) node.setup.put('release', (setup) => ({ ...setup, ...fields }));
    await Promise.all(nodes.map((node) => node.restart()));
  }
  onTestFinished(() => apply({}));
  await apply({ release });
}

async function lockedNodes(): Promise<readonly string[]> {
  const headers = { authorization: `Bearer ${lab.token('ops')}` };
  const health = await Promise.all(lab.nodes.map(async ({ url }) => (await fetch(`${url}/health`, { headers })).text()));
  return lab.nodes.filter((_, index) => health[index]?.includes('degraded')).map(({ id }) => id);
}

async function gate(keys: object, words = ['--quick']) {
  const nodes = lab.nodes.map(({ id, url }) => ({ id, url }));
  await place.write('aisbf-check.yaml', JSON.stringify({ nodes, entry: { url: lab.balancer.url }, identities: IDENTITIES, ...keys }));
  const { stdout, stderr } = await place.runWith(lab.env, 'gate', '--json', '--allow', 'spends', ...words);
  expect(stdout, stderr).not.toBe('');
  const { exitCode, findings } = documentSchema.parse(JSON.parse(stdout));
  const said = findings.map(({ severity, culprits }) => [severity, ...culprits.map(({ level }) => level)].join(' '));
  return { exitCode, said, locked: await lockedNodes(), text: stdout };
}

const chat = (rotation: string, prompt: string) => ({ model: `rotation/${rotation}`, prompt });
const spec = (rotation: string, prompt: string, keys = {}) => ({
  name: `${rotation} ${prompt}`,
  as: 'bot',
  chat: chat(rotation, prompt),
  ...keys,
});
const failing = (when: object, status = 403) => lab.upstreams.script([{ when, status, text: 'not allowed' }]);
const FORBIDDEN = { provider: 'main', contains: 'forbidden' };
const NO_HARM = expect.not.stringMatching(/may have locked|has put \w+ into cooldown|failing run can put/);

describe('a member that denies one prompt', () => {
  test.for(['support', 'even'])('fails each such spec of rotation %s, and no node locks it', async (rotation) => {
    await failing(FORBIDDEN);
    const specs = ['one', 'forbidden two', 'three', 'forbidden four', 'forbidden five'].map((prompt) => spec(rotation, prompt));
    expect(await gate({ specs })).toMatchObject({ exitCode: 1, said: ['error main'], locked: [], text: NO_HARM });
  });

  test('is not locked by a stream, or by an entry of routes', async () => {
    await failing(FORBIDDEN);
    const specs = [spec('support', '', { chat: { ...chat('support', 'forbidden'), stream: true } })];
    const routes = [{ id: 'even', model: 'rotation/even', identities: ['bot'], expect: { prompt: 'forbidden too' } }];
    expect(await gate({ specs, routes })).toMatchObject({ exitCode: 1, locked: [] });
  });

  test('is not locked after it has rejected another spec with 404', async () => {
    await lab.upstreams.script([
      { when: { provider: 'main', contains: 'image' }, status: 404 },
      { when: FORBIDDEN, status: 403 },
    ]);
    const specs = ['image', 'a', 'b', 'c', 'd', 'e', 'f', 'forbidden'].map((prompt) => spec('support', prompt));
    expect(await gate({ specs })).toMatchObject({ exitCode: 1, locked: [] });
  });

  test('only warns with a 400, after which the route fails over', async () => {
    await failing(FORBIDDEN, 400);
    expect(await gate({ specs: [spec('support', 'forbidden')] })).toMatchObject({ exitCode: 0, said: ['warning main'], locked: [] });
  });

  test('is not locked in a mixed cluster, whose older nodes still fail over', async () => {
    await runRelease('0.99.87', ['web1', 'web2']);
    await failing(FORBIDDEN);
    const specs = [spec('support', 'forbidden one'), spec('support', 'forbidden two')];
    expect(await gate({ specs })).toMatchObject({ exitCode: 1, locked: [] });
    expect(await gate({ specs }, ['--quick', '--node', 'web1'])).toMatchObject({ exitCode: 0, locked: [] });
  });
});

describe('a spec that expects a refusal', () => {
  test('has no result if a member denies it, and is told to name the member', async () => {
    await failing({ provider: 'solo', contains: 'forbidden' });
    const result = await gate({ specs: [spec('alone', 'forbidden', { expect: { status: 429 } })] });
    expect(result).toMatchObject({ exitCode: 2, locked: [], text: expect.stringContaining('Name that member as the model') });
    const direct = spec('', 'forbidden', { chat: { model: 'solo/solo-model', prompt: 'forbidden' }, expect: { status: 403 } });
    expect(await gate({ specs: [direct] })).toMatchObject({ exitCode: 0, locked: [] });
  });

  test('passes if the node refuses its caller, whose prompt no member gets, also beside a rejected key', async () => {
    await failing({ provider: 'main' }, 401);
    const specs = [
      spec('support', 'secret of a guest', { as: 'guest', expect: { status: 400 } }),
      spec('support', 'secret of nobody', { as: 'nobody', expect: { status: 401 } }),
    ];
    expect(await gate({ specs })).toMatchObject({ exitCode: 0, locked: [] });
    expect(JSON.stringify(await Promise.all(['main', 'spare'].map((id) => lab.upstreams.requests(id))))).not.toContain('secret');
  });

  test('passes through the route after a 400', async () => {
    await failing({ provider: 'solo', contains: 'forbidden' }, 400);
    expect(await gate({ specs: [spec('alone', 'forbidden', { expect: { status: 429 } })] })).toMatchObject({ exitCode: 0, locked: [] });
  });
});

describe('a denied control chat', () => {
  const routes = [{ id: 'support', model: 'rotation/support', identities: ['bot', 'ops'] }];

  test.for([{ words: ['--quick'] }, { words: [] }])('of every model is a warning if the spare passes: gate $words', async ({ words }) => {
    await failing({ provider: 'main' }, 401);
    const specs = ['support', 'small', 'even'].map((rotation) => spec(rotation, 'hi'));
    const result = await gate({ specs, routes }, words);
    expect(result).toMatchObject({ exitCode: 0, said: ['warning main'], locked: [], text: NO_HARM });
  });

  test('of every model is a warning for routes alone, for members that take turns, and for a stream, which has no result', async () => {
    await failing({ provider: 'main' }, 401);
    const warned = { said: ['warning main'], locked: [] };
    expect(await gate({ routes })).toMatchObject({ ...warned, exitCode: 0 });
    expect(await gate({ specs: [spec('even', 'hi')] })).toMatchObject({ ...warned, exitCode: 0 });
    const streamed = spec('support', '', { chat: { ...chat('support', 'hi'), stream: true } });
    expect(await gate({ specs: [streamed] })).toMatchObject({ ...warned, exitCode: 2 });
  });

  test('of every model fails a spec that the spare fails, and a route without a spare', async () => {
    await lab.upstreams.script([...['main', 'solo'].map((id) => ({ when: { provider: id }, status: 401 })), { text: 'No comment' }]);
    const wrong = await gate({ specs: [spec('support', 'hi', { expect: { content: { contains: 'hello' } } })] });
    expect(wrong).toMatchObject({ exitCode: 1, locked: [] });
    expect(await gate({ specs: [spec('alone', 'hi')] })).toMatchObject({ exitCode: 1, said: ['error solo'], locked: [] });
    expect(await gate({ routes: [{ id: 'alone', model: 'rotation/alone' }] })).toMatchObject({
      exitCode: 1,
      said: ['error solo'],
      locked: [],
    });
  });

  test('of one model fails its route, because an application would lock the other models too', async () => {
    await failing({ provider: 'main', model: 'small' });
    const result = await gate({ specs: [spec('small', 'hi'), spec('support', 'hi')] }, []);
    expect(result).toMatchObject({ exitCode: 1, said: ['error main'], locked: [], text: NO_HARM });
  });

  test('on one node is red, and names that node', async () => {
    await lab.inject('node-old-provider-key', { on: 'web2/main' });
    const result = await gate({ specs: [spec('support', 'hi')], routes });
    expect(result).toMatchObject({ exitCode: 1, said: [expect.stringMatching(/^error.* web2/)], locked: [] });
  });

  test('of a spare changes nothing, until the first choice rejects a spec', async () => {
    await lab.upstreams.script([
      { when: { provider: 'spare' }, status: 401 },
      { when: FORBIDDEN, status: 400 },
    ]);
    expect(await gate({ specs: [spec('support', 'hi')], routes })).toMatchObject({ exitCode: 0, locked: [] });
    expect(await gate({ specs: [spec('support', 'forbidden')] })).toMatchObject({ exitCode: 1, locked: [] });
  });
});

describe('a lock that no direct chat can foresee stays on one node, and the report admits it', () => {
  const admits = (id: string) => expect.stringContaining(`this run may have locked ${id} on web`);

  test('for a spec that calls two routes', async () => {
    await failing(FORBIDDEN);
    const steps = (prompt: string) => [{ chat: chat('alone', 'hi') }, { chat: chat('support', prompt) }];
    const specs = ['forbidden one', 'forbidden two'].map((name) => ({ name, as: 'bot', steps: steps(name) }));
    const result = await gate({ specs });
    expect(result).toMatchObject({ locked: [expect.any(String)], text: admits('main') });
    expect(result.exitCode).not.toBe(0);
  });

  test('except without a global token, which the report says', async () => {
    await failing(FORBIDDEN);
    const result = await gate({ specs: [spec('support', 'forbidden')], identities: IDENTITIES.slice(1) });
    expect(result.text).toContain('may also have locked a provider');
  });

  test('for a provider that a direct chat locks', async () => {
    await failing({ provider: 'open', contains: 'forbidden' });
    const result = await gate({ specs: [spec('keyless', 'forbidden')] });
    expect(result).toMatchObject({ exitCode: 1, locked: [expect.any(String)], text: admits('open') });
  });
});

describe('over plain HTTP, where any member may be disabled', () => {
  async function gateByName(specs: readonly object[], routes: readonly (string | object)[] = [], words = ['--quick']) {
    const hosts = Object.fromEntries(lab.nodes.map(({ id, url }) => [`${id}.example.test:80`, Number(new URL(url).port)]));
    await using proxy = await startForwardProxy({ hosts });
    const nodes = lab.nodes.map(({ id }) => ({ id, url: `http://${id}.example.test` }));
    return await gate({ specs, routes, nodes, entry: undefined, proxy: proxy.url }, words);
  }

  test('a denied prompt fails, and a rejected key of a spare does not', async () => {
    await lab.upstreams.script([
      { when: { provider: 'spare' }, status: 401 },
      { when: FORBIDDEN, status: 403 },
    ]);
    expect(await gateByName([spec('support', 'hi')])).toMatchObject({ exitCode: 0, locked: [] });
    expect(await gateByName([spec('support', 'forbidden')])).toMatchObject({ exitCode: 1, locked: [] });
  });

  test('a denied model behind a disabled member is not taken for a spare, and a rejected key there locks one node at most', async () => {
    await failing({ provider: 'main', model: 'small' });
    expect(await gateByName([spec('hidden', 'hi')])).toMatchObject({ exitCode: 2, locked: [] });
    await failing({ provider: 'main' }, 401);
    const result = await gateByName([spec('hidden', 'hi')]);
    expect(result).toMatchObject({ locked: [expect.any(String)], text: expect.stringContaining('this run may have locked main') });
  });

  test('an old key on one node is one finding with node and provider, for a spec and its route together', async () => {
    await lab.inject('node-old-provider-key', { on: 'web2/main' });
    const result = await gateByName([spec('support', 'hi')], ['rotation/support']);
    expect(result).toMatchObject({ exitCode: 1, said: ['error web2 main'], locked: [] });
  });

  test('two routes of that provider do not make it a node that fails every chat', async () => {
    await lab.inject('node-old-provider-key', { on: 'web2/main' });
    const result = await gateByName([spec('support', 'hi')], ['rotation/support', 'rotation/even']);
    expect(result).toMatchObject({ exitCode: 1, said: ['error web2 main'], locked: [] });
  });

  test('a disabled member with a rejected key changes nothing', async () => {
    await failing({ provider: 'solo' }, 401);
    const twoRoutes = { name: 'two routes', as: 'bot', steps: [{ chat: chat('support', 'hi') }, { chat: chat('hidden', 'hi') }] };
    expect(await gateByName([spec('hidden', 'secret'), twoRoutes])).toMatchObject({ exitCode: 0, said: [], locked: [] });
    expect(JSON.stringify(await lab.upstreams.requests('solo'))).not.toContain('secret');
  });

  test('a first choice with a rejected key is told from that by a chat that locks one node, and no later run adds one', async () => {
    await failing({ provider: 'main' }, 401);
    const specs = ['support', 'small', 'even'].map((rotation) => spec(rotation, 'hi'));
    const first = await gateByName(specs);
    expect(first).toMatchObject({ exitCode: 0, locked: [expect.any(String)], text: expect.stringContaining('may have locked main') });
    expect(first.said).toContain('warning main');
    expect(await gateByName(specs)).toMatchObject({ exitCode: 0, locked: first.locked });
  });

  test('the node with that lock shows who serves for a run that tests only another node', async () => {
    await failing({ provider: 'main' }, 401);
    for (const node of ['web2', 'web1']) {
      const result = await gateByName([spec('support', 'hi')], [], ['--quick', '--node', node]);
      expect(result).toMatchObject({ exitCode: 0, locked: ['web2'], text: expect.not.stringContaining('locked on a node') });
    }
  });

  test('the spare behind a disabled one stands in for a first choice with a rejected key', async () => {
    await failing({ provider: 'main' }, 401);
    const routes = [{ id: 'gap', model: 'rotation/gap', identities: ['bot'] }];
    expect(await gateByName([spec('gap', 'secret')], routes)).toMatchObject({ exitCode: 0, locked: [expect.any(String)] });
    expect(JSON.stringify(await lab.upstreams.requests('solo'))).not.toContain('secret');
  });

  test('no such chat is sent after a 403, because applications may call another model of that provider', async () => {
    await failing({ provider: 'solo' });
    expect(await gateByName([spec('lonely', 'hi')])).toMatchObject({ exitCode: 2, locked: [] });
  });

  test('no member gets a spec if only one model is denied', async () => {
    await failing({ provider: 'main', model: 'small' }, 401);
    const result = await gateByName([spec('small', 'secret')]);
    expect(result).toMatchObject({ exitCode: 2, locked: [], text: expect.stringContaining('only over HTTPS') });
    expect(JSON.stringify(await Promise.all(['main', 'spare'].map((id) => lab.upstreams.requests(id))))).not.toContain('secret');
  });
});

describe('a limit for direct calls', () => {
  const specs = (rotation: string) =>
    ['one', 'two', 'three', 'four'].map((prompt) => spec(rotation, prompt, { expect: { content: { contains: 'hello' } } }));
  const routes = [{ id: 'thrifty', model: 'rotation/thrifty', identities: ['bot'] }];

  test('leaves a healthy cluster green, also once it is used up', async () => {
    for (const words of [['--quick'], []])
      expect(await gate({ specs: [...specs('thrifty'), ...specs('shared')], routes }, words)).toMatchObject({ exitCode: 0, said: [] });
  });

  test('hides no wrong reply of the limited member', async () => {
    await lab.upstreams.script([{ when: { provider: 'capped', contains: 'four' }, text: 'No comment' }]);
    expect(await gate({ specs: specs('shared') })).toMatchObject({ exitCode: 1, said: ['error capped'] });
  });

  test("differs from a provider's own 429", async () => {
    await failing({ provider: 'solo' }, 429);
    expect(await gate({ specs: specs('alone') })).toMatchObject({ exitCode: 1, said: ['error solo'] });
  });
});
