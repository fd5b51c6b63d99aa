import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { uniqBy } from 'es-toolkit';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { PROVIDER_TYPES } from '../../../packages/fake-aisbf/src/provider-types.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { listenOnLoopback } from '../../../packages/lab/src/components/net/http-server.js';
import { ownBuild } from '../../../packages/lab/src/components/nodes/released/installation.js';
import { places } from '../../../packages/lab/src/components/nodes/released/places.js';
import { providerOf } from '../../../packages/lab/src/topology/spec.js';
import { type Kind, kindName, kinds, releaseHas } from '../../contract/support/kinds.js';
import { Subject } from '../../contract/support/subject.js';
import { BUILDS, CALLS, SERVERS, withTypedProviders } from '../../contract/support/typed-providers.js';
import { oneAtATime } from './machine-lock.js';

const tools = [{ type: 'function', function: { name: 'get_order', parameters: { type: 'object', properties: {} } } }];

const skipsUnusable = (kind: Kind): boolean => releaseHas(kind, 'unusable-member-skipped');

/** Fake nodes treat the types alike in every release before 0.100.0, so one fake kind of those is enough. */
const tested = uniqBy(kinds, (kind) => (kind.kind === 'real' ? kindName(kind) : skipsUnusable(kind)));

describe.each(tested.map((kind) => [kindName(kind), kind] as const))('provider types on %s', (_name, kind) => {
  const isReleased = kind.kind === 'real';
  if (isReleased) oneAtATime();
  const config = mkdtempSync(join(tmpdir(), 'types-'));
  let subject: Subject;
  let silentChat: Promise<{ text: string; seconds: number }>;

  beforeAll(async () => {
    writeFileSync(join(config, 'providers.json'), JSON.stringify({ providers: SERVERS }));
    subject = new Subject(await startLab({ ...kind.options, nodes: 1, config }), kind);
    subject.first.setup.put('types', withTypedProviders);
    await subject.first.restart();
    // This chat waits beside the other tests.
    subject.first.egress.wire(providerOf(subject.lab.spec, 'silent').host).blackhole();
    const startedAt = performance.now();
    silentChat = subject.chat({ model: 'silent/m' }).then(({ text }) => ({ text, seconds: (performance.now() - startedAt) / 1000 }));
    // A run of other tests alone may stop the lab first.
    silentChat.catch(() => undefined);
  });
  afterEach(() => subject.lab.upstreams.revert());
  afterAll(async () => {
    await subject?.lab.stop();
    rmSync(config, { recursive: true });
  });

  const serverOf = (type: string) => (type === 'google' ? 'gemini' : 'first');
  const runsHere = (type: string) => isReleased || type !== 'google';

  // From 0.100.0 on, a member whose cooldown begins during the chat no longer fails its rotation, nor does one that cannot be built.
  const calls = CALLS.map((call) => (skipsUnusable(kind) ? { ...call, outcome: call.outcome?.replace(/^429/, 'spare') } : call));
  const builds = BUILDS.map((build) => (skipsUnusable(kind) ? { ...build, status: 200 } : build));

  it.each(calls.filter(({ type }) => runsHere(type)))(
    '$type, $title: $outcome',
    async ({ id, type, behaviour, route, stream, outcome }) => {
      const { upstreams } = subject.lab;
      await upstreams.behave(serverOf(type), behaviour);
      const callsBefore = await upstreams.count(serverOf(type));
      const { status, text } = await subject.chat({ model: route === 'direct' ? `${id}/m` : `rotation/${id}`, more: { stream } });
      const callCount = (await upstreams.count(serverOf(type))) - callsBefore;
      const content = [...text.matchAll(/"content": ?"([^"]*)"/g)].map(([, piece]) => piece).join('');
      const served = content.includes('from spare') ? 'spare' : 'served';
      const result = status !== 200 ? status : text.includes('"error"') ? 'error' : content === '' ? 'empty' : served;
      expect(`${result} after ${callCount}`, text).toBe(outcome);
    },
  );

  // In a lab, a provider that needs a login is a stub, so only released nodes show what a missing one does.
  it.each(builds.filter(({ title }) => isReleased || title !== 'no login'))(
    '$type with $title as a spare: its rotation returns $status',
    async ({ id, status }) => {
      expect((await subject.chat({ model: `rotation/${id}` })).status).toBe(status);
    },
  );

  // A model of this name has its own tokenizer, and from 0.99.92 on, codex offers it tools through the Responses API.
  it.each(['kilocode', 'codex', 'coderai'])('%s passes on a tool call of gpt-5', async (type) => {
    await subject.lab.upstreams.script([{ toolCall: { name: 'get_order', arguments: { id: 7 } } }]);
    const { json } = await subject.chat({ model: `${type}-0/gpt-5`, more: { tools } });
    const call = { function: { name: 'get_order', arguments: expect.stringMatching(/^\{"id": ?7\}$/) } };
    expect(json).toMatchObject({ choices: [{ finish_reason: 'tool_calls', message: { tool_calls: [call] } }] });
  });

  it('codex turns a named function into auto only where it uses the Responses API', async () => {
    await subject.lab.upstreams.script([]);
    const more = { tools, tool_choice: { type: 'function', function: { name: 'get_order' } } };
    const makesCall = async (model: string) => (await subject.chat({ model: `codex-0/${model}`, more })).text.includes('get_order');
    expect([await makesCall('m'), await makesCall('gpt-5')]).toEqual([true, ['0.99.82', '0.99.84', '0.99.87'].includes(kind.release)]);
  });

  it.runIf(isReleased)('google fails a chat with tools', async () => {
    const { status, text } = await subject.chat({ model: 'google-0/m', more: { tools } });
    expect([status, text]).toEqual([500, expect.stringContaining('function_declarations')]);
  });

  it.each(['codex', 'coderai', 'google'].filter(runsHere))('%s lists the models of its server', async (type) => {
    expect((await subject.get(`/api/${type}-unlisted/models`, 'ops')).text).toMatch(/"id": ?"(models\/)?m1"/);
  });

  it('coderai gives up after three times its request_timeout', async () => {
    const { upstreams } = subject.lab;
    await upstreams.behave('first', { kind: 'hang' });
    const callsBefore = await upstreams.count('first');
    const [status, prefix] = subject.has('provider-status-forwarded') ? [504, "Upstream provider 'impatient' timed out: "] : [500, ''];
    expect(await subject.chat({ model: 'impatient/m' })).toMatchObject({ status, json: { detail: `${prefix}Request timed out.` } });
    await expect.poll(() => upstreams.count('first')).toBe(callsBefore + 3);
  });

  it('ollama gives up on a silent server after the time-out that the lab states', async () => {
    const { text, seconds } = await silentChat;
    expect(text).toContain('Cannot connect to Ollama');
    expect(providerOf(subject.lab.spec, 'silent').timeoutSeconds).toBe(10);
    expect(seconds).toBeGreaterThan(9.9);
  });

  it("a user's embeddings carry the caller's token to a provider that requires a key, and nothing to another", async () => {
    const received: unknown[] = [];
    const server = await listenOnLoopback((request, response) => {
      received.push(request.headers.authorization);
      response.end('{}');
    });
    onTestFinished(() => server.close());
    subject.first.egress.setHost(providerOf(subject.lab.spec, 'keyed').host, { host: '127.0.0.1', port: server.port });
    for (const id of ['keyed', 'keyless']) await subject.post('/api/u/alice/embeddings', { model: `${id}/m`, input: 'a' }, 'alice');
    expect(received).toEqual([`Bearer ${subject.token('alice')}`, undefined]);
  });

  it.runIf(isReleased)('the release has the types that the lab knows', () => {
    const { python } = kind.options;
    const folder = python === undefined ? places().share(kind.release) : ownBuild(python).folder;
    const source = readFileSync(join(folder, 'aisbf/providers/__init__.py'), 'utf8');
    const types = [...source.matchAll(/^ {4}'(\w+)': \w+Handler,/gm)].map(([, type]) => type);
    expect(types.toSorted()).toEqual(PROVIDER_TYPES.toSorted());
  });
});
