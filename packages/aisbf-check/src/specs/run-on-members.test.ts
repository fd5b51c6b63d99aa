import { expect, it } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { chatAnswer, type Script, type Settings, simulate } from '../../testing/specs/simulate.js';

const chat = (route: string, more = '') => `chat: { model: "rotation:${route}", prompt: hi, ${more} }`;
const compare = (keys: string, script?: Script, settings?: Settings) =>
  simulate(`as: ops, ${keys}`, script, { ...settings, isRepetition: true });

it('tells members that meet the spec from those with a wrong answer and those with an error', () => {
  const { result } = compare(`${chat('ranked')}, expect: { content: ok }`, ({ factors: { provider } }) => {
    if (provider === 'beta') return chatAnswer('wrong');
    return provider === 'gamma' ? answered(500, { detail: 'down' }) : undefined;
  });
  expect(result.data).toEqual({
    passingMembers: ['alpha'],
    failingMembers: ['beta'],
    memberErrors: { 'gamma/gamma-model': expect.stringContaining('500') },
  });
});

it.each<[string, string[], Settings?]>([
  [chat('even'), ['alpha', 'beta']],
  [`${chat('even')}, expect: { servedBy: [beta], sameOnAllNodes: id }`, ['beta']],
  [chat('ranked'), ['beta', 'control of alpha', 'alpha', 'gamma']],
  [chat('ranked'), ['beta', 'alpha', 'gamma'], { legacyChats: true }],
  [chat('even'), [], { cluster: { identities: [] } }],
  [`steps: [{ ${chat('even')} }, { request: GET /x }]`, []],
  ['request: GET /x', []],
])('comparing the members for %s sends the chats %j', (keys, chats, settings = {}) => {
  const sent = compare(keys, undefined, settings).sent.filter(({ method }) => method === 'POST');
  expect(sent.map(({ step, factors }) => `${step ? '' : 'control of '}${factors.provider}`)).toEqual(chats);
});

it('a spare gets no stream, and is held to every expectation but the time of the first token', () => {
  const { result, steps } = compare(`${chat('ranked', 'stream: true')}, expect: { content: ok, maxFirstTokenMs: 1 }`, ({ factors }) =>
    factors.provider === 'gamma' ? chatAnswer('wrong') : undefined,
  );
  expect(steps.filter((step) => step.chat?.stream).map(({ factors }) => factors.provider)).toEqual(['alpha']);
  expect(result.data).toMatchObject({ passingMembers: ['beta'], failingMembers: expect.arrayContaining(['gamma']) });
});
