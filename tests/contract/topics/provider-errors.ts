import { describe, expect, it } from 'vitest';
import { failWith, HEALTHY, type OwnMembers } from '../support/own-members.js';
import { type Chat, type Subject, servedBy } from '../support/subject.js';

/** The provider's type and failure, the status of a direct chat, and what that chat adds to the provider's failures. */
const DIRECT = [
  ['kilo', 400, 400, 0],
  ['kilo', 401, 401, 0],
  ['kilo', 402, 402, 2],
  ['kilo', 403, 403, 0],
  ['kilo', 404, 404, 0],
  ['kilo', 408, 408, 2],
  ['kilo', 413, 413, 0],
  ['kilo', 422, 422, 0],
  ['kilo', 429, 429, 0],
  ['kilo', 500, 502, 2],
  ['kilo', 'refuse', 502, 2],
  ['ollama', 400, 400, 1],
  ['ollama', 403, 403, 0],
  ['ollama', 404, 404, 1],
  ['ollama', 503, 502, 2],
  ['ollama', 'refuse', 500, 2],
  ['codex', 400, 400, 0],
  ['codex', 500, 502, 1],
] as const;

/** The way of a chat to a provider of the type kilo, the failure, and what that chat adds to the provider's failures. */
const COUNTS = [
  ['a direct stream', 400, 2],
  ['a direct stream', 401, 1],
  ['a direct stream', 403, 1],
  ['a direct stream', 404, 2],
  ['a direct stream', 500, 3],
  ['a rotation', 400, 0],
  ['a rotation', 402, 1],
  ['a rotation', 404, 0],
  ['a rotation', 408, 3],
  ['a rotation', 413, 2],
  ['a rotation', 422, 0],
  ['a rotation', 429, 2],
  ['a rotation', 500, 3],
  ['a rotation', 'refuse', 3],
  ["a rotation's stream", 400, 1],
  ["a rotation's stream", 404, 1],
  ["a rotation's stream", 500, 3],
] as const;

const idOf = (kind: string, failure: number | string): string => `${kind.replaceAll(/\W/g, '')}-${failure}`;

export const MEMBERS_WITH_ERRORS: OwnMembers['providers'] = {
  ...Object.fromEntries(DIRECT.map(([type, failure]) => [idOf(type, failure), { type }])),
  ...Object.fromEntries(COUNTS.map(([way, failure]) => [idOf(way, failure), {}])),
  retired: {},
  resting: {},
};

/** Tests the statuses and counts of a provider's errors from 0.100.0 on (docs/internals/aisbf E1, E2, E7). */
export function providerErrorsContract(subject: () => Subject): void {
  async function chatAndCount(chat: Chat) {
    const count = () => subject().first.countInLog('PROVIDER FAILURE RECORDED');
    const before = await count();
    const response = await subject().chat(chat);
    return { ...response, failures: (await count()) - before };
  }

  describe("a provider's errors", () => {
    it.each(DIRECT)('%s with %s: a direct chat gets %i, and counts %i', async (type, failure, status, failures) => {
      const id = idOf(type, failure);
      await failWith(subject(), failure);
      const cause = failure === 'refuse' ? '[Cc]onnect' : failure;
      const detail =
        status === 404 ? /^Not found$/ : new RegExp(`^${status === 502 ? `Upstream provider '${id}' error: ` : '(?!Upstream)'}.*${cause}`);
      expect(await chatAndCount({ model: `${id}/m` })).toMatchObject({ status, failures, json: { detail: expect.stringMatching(detail) } });
    });

    it.each(COUNTS)('%s with %s counts %i', async (way, failure, failures) => {
      const id = idOf(way, failure);
      const isDirect = way === 'a direct stream';
      await failWith(subject(), failure);
      const response = await chatAndCount({ model: isDirect ? `${id}/m` : `rotation/${id}`, more: { stream: way.endsWith('stream') } });
      expect(response).toMatchObject({ status: 200, failures, text: expect.stringContaining(isDirect ? `(${failure})` : HEALTHY) });
    });

    it("a provider's 404 is the response for an unknown provider", async () => {
      await failWith(subject(), 404);
      const { status, text } = await subject().chat({ model: 'unknown/m' });
      expect(await subject().chat({ model: 'retired/m' })).toMatchObject({ status, text });
    });

    it('the 503 of a cooldown has Retry-After', async () => {
      await failWith(subject(), 500);
      expect(servedBy(await subject().chat({ model: 'rotation/resting' }))).toBe(HEALTHY);
      const { status, headers, text } = await subject().chat({ model: 'resting/m', on: subject().second });
      expect([status, text]).toEqual([503, expect.stringContaining(`cooldown for another ${Number(headers['retry-after']) - 1}s`)]);
    });
  });
}
