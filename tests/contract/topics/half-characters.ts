import { randomUUID } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Subject } from '../support/subject.js';
import { exchange, SDK_TYPES, userMessage } from '../support/typed-routes.js';
import { itForUsers, type Users } from '../support/users.js';

const EMOJI = '🚲';
const HALF = EMOJI.slice(0, 1);
const REFUSED = expect.stringContaining('surrogates not allowed');
const PLAIN_500 = { status: 500, text: 'Internal Server Error' };

const withText = (text: string) => ({ messages: [userMessage(text)] });
const inParts = (text: string) => ({ role: 'user', content: [{ type: 'text', text: `${randomUUID()} ${text}` }] });
const laterMessages = Array.from({ length: 6 }, () => userMessage());

/** Tests texts with half a character, which `slice` leaves where it cuts an emoji (docs/internals/aisbf 1.6). */
export function halfCharactersContract(subject: () => Subject, users: Users): void {
  const send = (model: string, more?: Readonly<Record<string, unknown>>) => exchange(subject(), model, more);

  describe('half a character', () => {
    it('one chat with a rotation starts a cooldown of both members, although neither is called', async () => {
      expect(await send('rotation/resting', withText(HALF))).toMatchObject({ status: 429, json: { last_error: REFUSED }, received: [] });
      for (const provider of ['rests-first', 'rests-second']) expect((await send(`${provider}/m`)).status).toBe(503);
    });

    it('two direct chats start a cooldown', async () => {
      for (let turn = 0; turn < 2; turn += 1) expect((await send('rests-directly/m', withText(HALF))).status).toBe(500);
      expect((await send('rests-directly/m')).status).toBe(503);
    });

    it.each([...SDK_TYPES, 'ollama'])('a direct chat with %s fails', async (type) => {
      expect(await send(`typed-${type}/m`, withText(HALF))).toMatchObject({ status: 500, json: { detail: REFUSED }, received: [] });
    });

    it.each(SDK_TYPES)('a stream of %s ends with the error', async (type) => {
      expect(await send(`typed-${type}/m`, { ...withText(HALF), stream: true })).toMatchObject({
        status: 200,
        text: REFUSED,
        received: [],
      });
    });

    it('the error names the character and its position', async () => {
      const detailOf = async (content: string) => (await send('typed-kilo/m', { messages: [{ role: 'user', content }] })).json;
      expect(await detailOf(`${EMOJI}\\${HALF}`)).toEqual({
        detail: "'utf-8' codec can't encode character '\\ud83d' in position 69: surrogates not allowed",
      });
      expect(await detailOf(`${HALF}${HALF}`)).toEqual({
        detail: "'utf-8' codec can't encode characters in position 66-67: surrogates not allowed",
      });
    });

    it("it fails in a content part and in a tool's description too, except with ollama", async () => {
      const tools = [{ type: 'function', function: { name: 'get_order', description: HALF } }];
      for (const more of [{ messages: [inParts(HALF)] }, { tools }]) {
        expect(await send('typed-kilo/m', more)).toMatchObject({ status: 500, json: { detail: REFUSED } });
        expect((await send('typed-ollama/m', more)).status).toBe(200);
      }
    });

    it('it does no harm in what the node drops', async () => {
      const messages = [
        { ...userMessage(), reasoning_content: HALF },
        { role: 'tool', content: HALF },
      ];
      expect((await send('typed-kilo/m', { messages, user: HALF, stop: HALF })).status).toBe(200);
    });

    it('it does no harm in a prompt that the node splits', async () => {
      const { status, json } = await send('typed-kilo/short', withText(`${'The bike has a warranty. '.repeat(400)}${HALF}`));
      expect([status, json]).toMatchObject([200, { aisbf_chunked: true }]);
    });

    it('it does not get the cached response of the replacement character', async () => {
      const { content } = userMessage();
      const statusOf = async (end: string) => (await send('typed-kilo/m', { messages: [{ role: 'user', content: content + end }] })).status;
      expect([await statusOf(HALF.toWellFormed()), await statusOf(HALF)]).toEqual([200, 500]);
    });

    it('an autoselect fails before it chooses, if the half is in what it reads', async () => {
      for (const first of [userMessage(HALF), inParts(HALF)]) {
        expect(await send('autoselect/choosing', { messages: [first] })).toMatchObject(PLAIN_500);
        expect(await send('autoselect/choosing', { messages: [first, ...laterMessages], stream: true })).toMatchObject(PLAIN_500);
      }
    });

    it('an autoselect lets its member fail, if the half is elsewhere', async () => {
      const afterTheCut = [userMessage(`${'a'.repeat(800)}${HALF}`)];
      const inEarlierParts = [userMessage(), userMessage(), inParts(HALF), ...laterMessages];
      for (const messages of [afterTheCut, inEarlierParts])
        expect(await send('autoselect/choosing', { messages })).toMatchObject({ status: 429, json: { last_error: REFUSED } });
    });

    it('whole emoji pass, also where an autoselect shortens a message, and so does a written escape', async () => {
      const withEmojiAt = (index: number) => ({ role: 'user', content: `${randomUUID().padEnd(index, 'a')}${EMOJI} and more` });
      const messages = [withEmojiAt(499), ...laterMessages, withEmojiAt(799), userMessage('What does \\ud83d mean?')];
      expect(await send('autoselect/choosing', { messages })).toMatchObject({ status: 200, received: [{ messages }] });
    });

    it('an invalid chat gets 500 in place of the 422 that would repeat it', async () => {
      expect(await send('typed-kilo/m', { ...withText(HALF), max_tokens: 'many' })).toMatchObject(PLAIN_500);
    });

    it("in a provider's reply it fails a chat and a stream of kilo, but not a stream of codex", async () => {
      const { upstreams } = subject().lab;
      await upstreams.script([{ text: `A bike ${HALF}` }]);
      onTestFinished(() => upstreams.script([]));
      expect(await send('typed-kilo/m')).toMatchObject(PLAIN_500);
      expect((await send('typed-kilo/m', { stream: true })).text).toEqual(REFUSED);
      expect((await send('typed-codex/m', { stream: true })).text).toContain('"content": "\\ud83d"');
    });

    itForUsers(users)("a user's chat fails with 500, and a user's embedding with 502", async () => {
      const chat = await subject().chat({ model: 'user-provider/alice-home', as: 'alice', prompt: HALF });
      const embedding = await subject().post('/api/u/alice/embeddings', { model: 'beta/embed', input: HALF }, 'alice');
      expect(chat).toMatchObject({ status: 500, json: { detail: REFUSED } });
      expect(embedding).toMatchObject({ status: 502, json: { detail: REFUSED } });
    });
  });
}
