import { uniqBy } from 'es-toolkit';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { type Kind, kindName, kinds, releaseHas } from '../../contract/support/kinds.js';
import { COOLDOWN_SECONDS, FAILING, HEALTHY, withOutageRoutes } from '../../contract/support/outage-routes.js';
import { Subject, servedBy } from '../../contract/support/subject.js';
import { oneAtATime } from './machine-lock.js';

const REFUSE = { kind: 'refuse' } as const;
const status = (code: number) => ({ kind: 'status', status: code }) as const;

const skipsUnusable = (kind: Kind): boolean => releaseHas(kind, 'unusable-member-skipped');

/** The releases before 0.100.0 share their failover code, so one fake and one released kind of them are enough. */
const oneOfEach = uniqBy(kinds, (kind) => `${kind.kind} ${skipsUnusable(kind)}`);

describe.each(oneOfEach.map((kind) => [kindName(kind), kind] as const))('an outage on %s', (_name, kind) => {
  if (kind.kind === 'real') oneAtATime();
  let subject: Subject;
  beforeAll(async () => {
    subject = new Subject(await startLab(kind.options), kind);
    for (const node of subject.lab.nodes) node.setup.put('outages', withOutageRoutes);
    await Promise.all(subject.lab.nodes.map((node) => node.restart()));
  });
  afterEach(() => subject.lab.upstreams.revert());
  afterAll(() => subject?.lab.stop());

  const calls = (upstream: string): Promise<number> => subject.lab.upstreams.count(upstream);
  const stream = (model: string) => subject.chat({ model, more: { stream: true } });

  async function cooldownEndMs(provider: string): Promise<number> {
    const { redis, spec } = subject.lab;
    const stored = await redis.command('GET', `${spec.environments.production.cachePrefix}aisbf:provider_disabled:${provider}`);
    return Number(String(stored).slice(1)) * 1000;
  }

  /** Sends a chat, and requests /health as soon as the first member has received it. Both times count from the start of the chat. */
  async function chatBesideHealth(model: string) {
    const callsBefore = await calls(FAILING);
    const startedAt = performance.now();
    const chat = subject.chat({ model }).then((response) => ({ response, chatMs: performance.now() - startedAt }));
    await expect.poll(() => calls(FAILING)).toBeGreaterThan(callsBefore);
    await subject.get('/health', 'ops');
    return { healthMs: performance.now() - startedAt, ...(await chat) };
  }

  const FAILURES = [
    ['refuses', REFUSE, 0],
    ['e500', status(500), 6],
    ['e429', status(429), 6],
  ] as const;
  // From 0.100.0 on, a 429 counts too little to start a cooldown. The topic on a provider's errors tests that.
  const withCooldown = FAILURES.filter(([id]) => id !== 'e429' || !releaseHas(kind, 'rejections-not-counted'));

  it.each(withCooldown)(
    'the spare serves if the first member fails (%s), and other nodes skip that member',
    async (id, behaviour, attempts) => {
      await subject.lab.upstreams.behave(FAILING, behaviour);
      const [callsBefore, startedAt] = [await calls(FAILING), Date.now()];
      expect(servedBy(await subject.chat({ model: `rotation/${id}` }))).toBe(HEALTHY);
      expect(await cooldownEndMs(id)).toBeGreaterThan(startedAt + COOLDOWN_SECONDS * 1000);
      await subject.lab.upstreams.revert();
      expect(servedBy(await subject.chat({ model: `rotation/${id}`, on: subject.second }))).toBe(HEALTHY);
      expect(await calls(FAILING)).toBe(callsBefore + attempts);
    },
  );

  it('the spare serves again after the cooldown has ended', async () => {
    await subject.lab.upstreams.behave(FAILING, { ...status(500), retryAfter: 0.01 });
    expect(servedBy(await subject.chat({ model: 'rotation/brief' }))).toBe(HEALTHY);
    await expect.poll(Date.now).toBeGreaterThan(await cooldownEndMs('brief'));
    expect(servedBy(await subject.chat({ model: 'rotation/brief' }))).toBe(HEALTHY);
  });

  it('Retry-After is awaited four times before the spare serves, and /health waits too', async () => {
    await subject.lab.upstreams.behave(FAILING, { ...status(429), retryAfter: 1 });
    const { response, chatMs, healthMs } = await chatBesideHealth('rotation/retry-after');
    expect(servedBy(response)).toBe(HEALTHY);
    expect(chatMs).toBeGreaterThan(4000);
    expect(healthMs).toBeGreaterThan(2000);
  });

  it('a slow first member is not replaced, and /health waits for it', async () => {
    await subject.lab.upstreams.behave(FAILING, { kind: 'slow', ms: 2000 });
    const { response, healthMs } = await chatBesideHealth('rotation/slow');
    expect(servedBy(response)).toBe(FAILING);
    expect(healthMs).toBeGreaterThan(2000);
  });

  it.each([
    ['stream-refuses', REFUSE],
    ['stream-429', status(429)],
    ['stream-500', status(500)],
  ] as const)('before 0.100.0, a stream reaches the spare only if the first member refuses (%s)', async (id, behaviour) => {
    const [expected, spareCalls] = behaviour === REFUSE || skipsUnusable(kind) ? [200, 1] : [429, 0];
    await subject.lab.upstreams.behave(FAILING, behaviour);
    const callsBefore = await calls(HEALTHY);
    expect((await stream(`rotation/${id}`)).status).toBe(expected);
    expect(await calls(HEALTHY)).toBe(callsBefore + spareCalls);
    // The member is now in cooldown, so the next stream starts with the spare.
    expect((await stream(`rotation/${id}`)).status).toBe(200);
  });

  it.each([
    ['an autoselect uses the next of available_models', 'autoselect/two', 200, HEALTHY, 200],
    ['an autoselect ignores a spare under fallback', 'autoselect/fallback', 429, 'only-dead', 429],
    ['an autoselect cannot use provider/model', 'autoselect/direct', 400, 'Rotation spare/chat-model not found', 500],
    ['an autoselect streams from provider/model if it needs no key', 'autoselect/direct-keyless', 400, 'not found', 200],
    ['an autoselect works without its selection model', 'autoselect/no-selector', 200, HEALTHY, 200],
    ['a rotation fails over between routes that are its members', 'rotation/nested', 200, HEALTHY, 200],
    ['a rotation that contains itself ends', 'rotation/circle', 429, 'circle', 429],
  ])('%s', async (_title, model, plainStatus, text, streamStatus) => {
    await subject.lab.upstreams.behave(FAILING, REFUSE);
    expect(await subject.chat({ model })).toMatchObject({ status: plainStatus, text: expect.stringContaining(text) });
    const streamed = await stream(model);
    expect(streamed.status, streamed.text).toBe(streamStatus);
    if (streamStatus === 200) expect(streamed.text).toContain(HEALTHY);
  });

  it('a selection model that requires a key is never called', async () => {
    const callsBefore = await calls(FAILING);
    expect(servedBy(await subject.chat({ model: 'autoselect/keyed-selector' }))).toBe(HEALTHY);
    expect(await calls(FAILING)).toBe(callsBefore);
  });

  it('a node serves while another is stopped', async () => {
    await subject.second.stop();
    expect(servedBy(await subject.chat({ model: 'rotation/healthy' }))).toBe(HEALTHY);
  });

  it('a chat waits for a Redis that does not respond, and then succeeds', async () => {
    const startedAt = performance.now();
    await subject.lab.redis.command('CLIENT', 'PAUSE', '2000');
    expect(servedBy(await subject.chat({ model: 'rotation/healthy' }))).toBe(HEALTHY);
    expect(performance.now() - startedAt).toBeGreaterThan(2000);
  });

  it('a chat succeeds while Redis is stopped', async () => {
    await subject.lab.redis.stop();
    expect(servedBy(await subject.chat({ model: 'rotation/healthy' }))).toBe(HEALTHY);
  });
});
