import { expect, test } from 'vitest';
import type { Observation } from '../../packages/aisbf-check/src/model/observation.js';
import type { ChatHarm } from '../../packages/aisbf-check/src/model/probe-request.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { chat, completion, lookedAtTwice, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { httpServer, type TestServer } from './support/servers.js';

interface Chats extends TestServer {
  /** The requested models, in order. */
  readonly models: readonly string[];
  readonly mostAtOnce: () => number;
}

/** A node whose chats over `bad` fail upstream, and over `cooling` are in cooldown. */
async function chatNode(bad: readonly string[] = [], cooling: readonly string[] = []): Promise<Chats> {
  const models: string[] = [];
  let now = 0;
  let most = 0;
  const server = await httpServer((request, response) => {
    // The runner sends GET / beside a slow chat.
    if (request.method === 'GET') return void response.end('{}');
    let text = '';
    request.on('data', (chunk) => {
      text += String(chunk);
    });
    request.on('end', () => {
      most = Math.max(most, ++now);
      const model: string = JSON.parse(text).model;
      models.push(model);
      const fails = bad.some((provider) => model.includes(provider));
      const cools = cooling.some((provider) => model.includes(provider));
      response.setHeader('content-type', 'application/json');
      response.statusCode = cools ? 503 : fails ? 500 : 200;
      const body = cools
        ? { detail: 'Provider temporarily unavailable' }
        : fails
          ? { detail: "Server error '502 Bad Gateway' for url 'http://up/v1/chat'" }
          : completion;
      // The runner does not count the time in which it waits for a CPU, so a late response must outlast that.
      const delayMs = model.endsWith('/late') ? 1_000 : 5;
      setTimeout(() => {
        now--;
        response.end(JSON.stringify(body));
      }, delayMs);
    });
  });
  return { ...server, models, mostAtOnce: () => most, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

const told = (observations: readonly Observation[]): readonly string[] =>
  observations.map(({ outcome }) => (outcome.kind === 'withheld' ? outcome.because : outcome.kind));

async function sent(urls: readonly string[], chats: readonly ReturnType<typeof chat>[], harm = false, entry?: string) {
  const allow = harm ? (['spends', 'harm'] as const) : (['spends'] as const);
  const cluster = clusterOf(urls, { allow, ...(entry ? { entry: { url: entry } } : {}) });
  const byKey = new Map(observationsOf(await eventsOf(cluster, [checkSending('chats', chats)])).map((seen) => [seen.question.key, seen]));
  return chats.flatMap(({ key }) => byKey.get(key) ?? []);
}

test('a provider gets no second chat on a node where it failed, but other providers do', async () => {
  await using server = await chatNode(['bad']);
  const chats = [
    chat(node('n1'), 'direct', ['bad'], 1),
    chat(node('n1'), 'direct', ['bad'], 2),
    chat(node('n1'), 'direct', ['good'], 1),
    chat(node('n1'), 'direct', ['good'], 2),
  ];
  const observations = await sent([server.url], chats);
  expect(told(observations)).toEqual(['answered', 'would-trip-cooldown', 'answered', 'answered']);
  const outcome = observations[1]?.outcome;
  expect(outcome?.kind === 'withheld' && outcome.detail).toMatch(/bad already failed a chat with status 500 on n1/);
});

test('a failure on one node says nothing about another', async () => {
  await using one = await chatNode(['bad']);
  await using two = await chatNode();
  const chats = [chat(node('n1'), 'direct', ['bad'], 1), chat(node('n2'), 'direct', ['bad'], 1)];
  expect(told(await sent([one.url, two.url], chats))).toEqual(['answered', 'answered']);
});

test('a cooldown response stops further chats to that provider', async () => {
  await using server = await chatNode([], ['cold']);
  const chats = [chat(node('n1'), 'direct', ['cold'], 1), chat(node('n1'), 'direct', ['cold'], 2)];
  expect(told(await sent([server.url], chats))).toEqual(['answered', 'would-trip-cooldown']);
});

test('a rotation is sent only where each of its members completed directly', async () => {
  await using server = await chatNode(['bad']);
  const chats = [
    chat(node('n1'), 'direct', ['good']),
    chat(node('n1'), 'direct', ['bad']),
    chat(node('n1'), 'rotation', ['good']),
    chat(node('n1'), 'rotation', ['good', 'bad']),
    chat(node('n1'), 'rotation', ['never-asked']),
    chat(node('n1'), 'autoselect', ['good', 'bad']),
  ];
  const trips = 'would-trip-cooldown';
  expect(told(await sent([server.url], chats))).toEqual(['answered', 'answered', 'answered', trips, trips, trips]);
  expect(server.models).toHaveLength(3);
});

test('a chat over unknown providers is never sent, unless harm is allowed', async () => {
  await using server = await chatNode();
  const chats = [chat(node('n1'), 'rotation', undefined)];
  expect(told(await sent([server.url], chats))).toEqual(['would-trip-cooldown']);
  expect(told(await sent([server.url], chats, true))).toEqual(['answered']);
});

test('a refused connection does not count against the provider', async () => {
  const chats = [chat(node('n1'), 'direct', ['p'], 1), chat(node('n1'), 'direct', ['p'], 2)];
  expect(told(await sent([CLOSED_URL], chats))).toEqual(['unanswered', 'unanswered']);
});

test('a reset after sending counts against the provider', async () => {
  await using server = await httpServer((request) => request.socket.resetAndDestroy());
  const chats = [chat(node('n1'), 'direct', ['p'], 1), chat(node('n1'), 'direct', ['p'], 2)];
  expect(told(await sent([server.url], chats))).toEqual(['unanswered', 'would-trip-cooldown']);
});

test('a chat through the balancer needs a provider that works on every responding node', async () => {
  await using one = await chatNode();
  await using two = await chatNode(['half']);
  const controls = ['whole', 'half'].flatMap((provider) => ['n1', 'n2'].map((id) => chat(node(id), 'direct', [provider])));
  const chats = [...controls, ...['whole', 'half'].map((provider) => chat({ kind: 'balancer' }, 'rotation', [provider]))];
  expect(told(await sent([one.url, two.url], chats, false, one.url)).slice(-2)).toEqual(['answered', 'would-trip-cooldown']);
});

test.each([
  ['over different providers', ['a', 'b', 'c'], 4, {}],
  ['over one provider, even if the limit is raised', ['p', 'p', 'p'], 8, {}],
  ['that repeat late ones, even if the limit is raised', ['a', 'b', 'c'], 8, { confirms: 'a late one' }],
])('a node gets one at a time of the chats %s', async (_, providers, perNode, changes: Partial<ChatHarm>) => {
  await using server = await chatNode();
  const chats = providers.map((provider, nth) => ({
    ...chat(node('n1'), 'direct', [provider], nth),
    chat: { kind: 'direct' as const, providers: [provider], ...changes },
  }));
  await eventsOf(clusterOf([server.url], { allow: ['spends'], limits: { ...LIMITS, perNode } }), [checkSending('chats', chats)]);
  expect([server.models.length, server.mostAtOnce()]).toEqual([3, 1]);
});

test('a chat that exceeds its latency limit is repeated once', async () => {
  await using server = await chatNode();
  const chats = [
    chat(node('n1'), 'direct', ['late'], 1, 1),
    chat(node('n1'), 'direct', ['late'], 2, 1),
    chat(node('n1'), 'direct', ['late'], 3, 1),
    chat(node('n1'), 'rotation', ['late']),
    chat(node('n1'), 'direct', ['good'], 1, 60_000),
    chat(node('n1'), 'direct', ['good'], 2, 60_000),
  ];
  const trips = 'would-trip-cooldown';
  const observations = await sent([server.url], chats);
  expect(told(observations)).toEqual(['answered', 'answered', trips, trips, 'answered', 'answered']);
  const outcome = observations[2]?.outcome;
  expect(outcome?.kind === 'withheld' && outcome.detail).toMatch(/late already completed a chat too late on n1/);
});

/** Responds to chats after the given delays, in order, and to later ones at once. */
async function unevenNode(delays: readonly number[]): Promise<TestServer & { readonly prompts: readonly string[] }> {
  const prompts: string[] = [];
  const server = await httpServer((request, response) => {
    // The runner sends GET / beside a slow chat.
    if (request.method === 'GET') return void response.end('{}');
    let text = '';
    request.on('data', (chunk) => {
      text += String(chunk);
    });
    request.on('end', () => {
      const delay = delays[prompts.length] ?? 0;
      prompts.push(JSON.parse(text).messages[0].content);
      response.setHeader('content-type', 'application/json');
      setTimeout(() => response.end(JSON.stringify(completion)), delay);
    });
  });
  return { ...server, prompts, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

test('a late chat is repeated at once, and blocks nothing if the repeat is in time', async () => {
  await using server = await unevenNode([3_000]);
  const late = lookedAtTwice(node('n1'), ['p'], 'first', 1_000);
  const chats = [late, chat(node('n1'), 'direct', ['p'], 'next', 1_000), chat(node('n1'), 'rotation', ['p'])];
  expect(told(await sent([server.url], chats))).toEqual(['answered', 'answered', 'answered']);
  expect(server.prompts.slice(0, 3)).toEqual(['hello first', 'hello first, again', 'hello next']);
});

test('a late chat without a repeat blocks nothing if the next is in time', async () => {
  await using server = await unevenNode([1_200]);
  const chats = [1, 2].map((nth) => chat(node('n1'), 'direct', ['p'], nth, 1_000));
  expect(told(await sent([server.url], [...chats, chat(node('n1'), 'rotation', ['p'])]))).toEqual(['answered', 'answered', 'answered']);
});

test('two late chats block the remaining ones', async () => {
  // The chat is late even after subtracting the time in which a busy machine was starved.
  await using server = await unevenNode([600, 600]);
  const chats = [lookedAtTwice(node('n1'), ['p'], 'first', 5), chat(node('n1'), 'direct', ['p'], 'next', 5)];
  expect(told(await sent([server.url], chats))).toEqual(['answered', 'would-trip-cooldown']);
  expect(server.prompts).toEqual(['hello first', 'hello first, again']);
});

test('a failed chat is not repeated', async () => {
  await using server = await chatNode(['bad']);
  await sent([server.url], [lookedAtTwice(node('n1'), ['bad'], 1, 1)]);
  expect(server.models).toHaveLength(1);
});
