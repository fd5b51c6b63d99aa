import { describe, expect, test } from 'vitest';
import type { ChatResult } from './chat/chat-types.js';
import type { NodeDatabase, TokenOwner } from './database.js';
import { ResponseSwapper } from './mixed-responses.js';
import { keepingTokens } from './start-node.js';

const response = (word: string): ChatResult => ({ kind: 'dict', body: { word } });
const failed: ChatResult = { kind: 'failed', status: 500, body: {} };

/** A chat whose response the test controls. */
function chat(mixed: ResponseSwapper) {
  let give: (result: ChatResult) => void = () => undefined;
  let lose: (error: Error) => void = () => undefined;
  const result = mixed.exchange(
    () =>
      new Promise((resolve, reject) => {
        give = resolve;
        lose = reject;
      }),
  );
  return { result, give, lose };
}

describe('mixed responses', () => {
  test('a single chat gets its own response', async () => {
    const mixed = new ResponseSwapper();
    for (const word of ['one', 'two']) expect(await mixed.exchange(async () => response(word))).toEqual(response(word));
  });

  test('two concurrent chats swap responses, whichever finishes first', async () => {
    const mixed = new ResponseSwapper();
    const [one, two] = [chat(mixed), chat(mixed)];
    two.give(response('two'));
    one.give(response('one'));
    expect(await Promise.all([one.result, two.result])).toEqual([response('two'), response('one')]);
    expect(await mixed.exchange(async () => response('later'))).toEqual(response('later'));
  });

  test('the last of three concurrent chats gets its own response', async () => {
    const mixed = new ResponseSwapper();
    const [one, two, three] = [chat(mixed), chat(mixed), chat(mixed)];
    one.give(response('one'));
    two.give(response('two'));
    expect(await Promise.all([one.result, two.result])).toEqual([response('two'), response('one')]);
    three.give(response('three'));
    expect(await three.result).toEqual(response('three'));
  });

  test('a failure is not swapped, and the waiting chat gets its own response', async () => {
    const mixed = new ResponseSwapper();
    const [one, two] = [chat(mixed), chat(mixed)];
    one.give(response('one'));
    two.give(failed);
    expect(await Promise.all([one.result, two.result])).toEqual([response('one'), failed]);
    const [three, four] = [chat(mixed), chat(mixed)];
    three.give(response('three'));
    four.lose(new Error('broken'));
    await expect(four.result).rejects.toThrow('broken');
    expect(await three.result).toEqual(response('three'));
  });
});

test('keeps-tokens caches a known token for ever, and looks up an unknown one again', async () => {
  const owner: TokenOwner = { userId: 1, tokenId: 1, username: 'alice', role: 'user', scope: 'both' };
  const rows = new Map<string, TokenOwner>();
  const database: Pick<NodeDatabase, 'tokenOwner'> = { tokenOwner: async (token) => rows.get(token) };
  const kept = keepingTokens(database);
  expect(await kept.tokenOwner('t')).toBeUndefined();
  rows.set('t', owner);
  expect(await kept.tokenOwner('t')).toEqual(owner);
  rows.clear();
  expect(await kept.tokenOwner('t')).toEqual(owner);
  expect(await keepingTokens(database).tokenOwner('t')).toBeUndefined();
});
