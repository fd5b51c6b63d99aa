import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import type { Subject } from '../support/subject.js';
import { exchange } from '../support/typed-routes.js';

const chunkSchema = z.looseObject({ choices: z.tuple([z.looseObject({ delta: z.looseObject({}) })]) });
const tools = [{ type: 'function', function: { name: 'get_order' } }];
const EMPTY_DELTA = { audio: null, content: null, function_call: null, refusal: null, role: null, tool_calls: null };

/** Tests the fields of the chunks that a client gets (docs/internals/aisbf 1.6). */
export function chunksContract(subject: () => Subject): void {
  async function chunksOf(model: string) {
    const { text } = await exchange(subject(), model, { stream: true, tools });
    return [...text.matchAll(/^data: (\{.*)$/gm)].map(([, json = '']) => chunkSchema.parse(JSON.parse(json)));
  }

  describe('chunks', () => {
    it.each(['typed-codex/m', 'typed-coderai/m', 'rotation/typed'])('those of %s have null for each missing field', async (model) => {
      const chunks = await chunksOf(model);
      expect(chunks[1]).toMatchObject({ moderation: null, obfuscation: null, service_tier: null, system_fingerprint: null, usage: null });
      expect(chunks[1]?.choices).toEqual([{ index: 0, delta: { ...EMPTY_DELTA, content: 'from ' }, finish_reason: null, logprobs: null }]);
      expect(chunks.at(-1)).toMatchObject({ choices: [{ delta: EMPTY_DELTA }], usage: { prompt_tokens_details: null } });
    });

    it('the later pieces of a tool call of codex have null for its id and name', async () => {
      const { upstreams } = subject().lab;
      await upstreams.script([{ toolCall: { name: 'get_order', arguments: { id: 7 } } }]);
      onTestFinished(() => upstreams.script([]));
      expect((await chunksOf('typed-codex/m')).map(({ choices }) => choices[0].delta)).toContainEqual({
        ...EMPTY_DELTA,
        tool_calls: [{ index: 0, id: null, type: null, function: { name: null, arguments: '{"id":7}' } }],
      });
    });

    it("those of kilo are the provider's own", async () => {
      const [, second] = await chunksOf('typed-kilo/m');
      expect(Object.keys(second ?? {}).toSorted()).toEqual(['choices', 'created', 'id', 'model', 'object']);
      expect(second?.choices).toEqual([{ index: 0, delta: { content: 'from ' }, finish_reason: null }]);
    });
  });
}
