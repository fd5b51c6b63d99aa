import { randomUUID } from 'node:crypto';
import type { ClientOptions } from 'openai';
import { describe, expect, it } from 'vitest';
import type { ScriptRule } from '../../../packages/fake-aisbf/src/index.js';
import { openAi } from '../../support/openai-client.js';

export interface ScriptedNode {
  readonly clientOptions: ClientOptions;
  script(rules: readonly ScriptRule[]): unknown;
}

interface Answer {
  text: string;
  toolArguments: string;
  finishReason?: string;
  usage?: readonly number[];
  /** The status of an HTTP error, or how a stream ended early. */
  failure?: number | 'broken' | 'idle';
  readonly arrivalsMs: number[];
}

const TEXT = 'The warranty lasts five years in all our countries.';
const tools = [{ type: 'function', function: { name: 'get_order', parameters: { type: 'object' } } }] as const;
const IDLE_MS = 2000;
const PATIENT_MS = 60_000;

/** A small application, which gives up if nothing arrives for `idleMs`, and keeps what it has got by then. */
export async function ask(options: ClientOptions, model: string, stream: boolean, idleMs = PATIENT_MS): Promise<Answer> {
  const answer: Answer = { text: '', toolArguments: '', arrivalsMs: [] };
  const idle = new AbortController();
  const timer = setTimeout(() => idle.abort(), idleMs);
  try {
    const body = { model, stream, tools: [...tools], messages: [{ role: 'user' as const, content: randomUUID() }] };
    const reply = await openAi(options).chat.completions.create(body, { signal: idle.signal });
    for await (const { choices, usage } of 'choices' in reply ? [reply] : reply) {
      timer.refresh();
      answer.arrivalsMs.push(performance.now());
      if (usage) answer.usage = [usage.prompt_tokens, usage.completion_tokens, usage.total_tokens];
      for (const choice of choices) {
        const { content, tool_calls } = 'delta' in choice ? choice.delta : choice.message;
        answer.text += content ?? '';
        for (const call of tool_calls ?? []) if ('function' in call) answer.toolArguments += call.function?.arguments ?? '';
        if (choice.finish_reason) answer.finishReason = choice.finish_reason;
      }
    }
  } catch (error) {
    answer.failure = error instanceof Error && 'status' in error && typeof error.status === 'number' ? error.status : 'broken';
  }
  clearTimeout(timer);
  return idle.signal.aborted ? { ...answer, failure: 'idle' } : answer;
}

interface Route {
  readonly model: string;
  /** What a client gets if every call to the provider breaks off. */
  readonly statusAfterBreak: number;
  /** Whether the node reads the provider's stream synchronously, and so withholds the last chunks before a stall. */
  readonly blocks?: true;
}

/** Tests what an application gets of each means of a rule. The caller ends stalls and cooldowns after each test. */
export function scriptedRepliesContract(node: () => ScriptedNode, { model, statusAfterBreak, blocks }: Route): void {
  async function answerTo(rule: ScriptRule, stream: boolean, idleMs?: number): Promise<Answer> {
    await node().script([rule]);
    return ask(node().clientOptions, model, stream, idleMs);
  }

  describe.each([
    ['plain', false],
    ['streamed', true],
  ])(`an application with a %s chat of ${model}`, (_form, stream) => {
    it.each([
      ['length', 'The warranty'],
      ['content_filter', ''],
    ])('notices the finish reason %s', async (finishReason, text) => {
      expect(await answerTo({ text, finishReason }, stream)).toMatchObject({ text, finishReason });
    });

    it('gets the arguments of a tool as they are, although they are not JSON', async () => {
      const answer = await answerTo({ toolCall: { name: 'get_order', arguments: '{"id": 47' } }, stream);
      expect(answer).toMatchObject({ toolArguments: '{"id": 47', finishReason: 'tool_calls' });
    });

    it('accounts for the usage', async () => {
      expect((await answerTo({ usage: { promptTokens: 1200, completionTokens: 34 } }, stream)).usage).toEqual([1200, 34, 1234]);
    });

    it('gets an error after a break, and the first words of a stream', async () => {
      const answer = await answerTo({ text: TEXT, breakAfterChunks: 2 }, stream);
      expect(answer).toMatchObject(stream ? { text: 'The warranty ', failure: 'broken' } : { text: '', failure: statusAfterBreak });
      expect(answer.finishReason).toBeUndefined();
    });

    it('reaches its idle time-out in a stall, and keeps the first words of a stream', async () => {
      const words = blocks ? /^The warranty (lasts )?$/ : /^The warranty lasts five years in $/;
      const answer = await answerTo({ text: TEXT, stallAfterChunks: 6 }, stream, IDLE_MS);
      expect(answer).toMatchObject({ text: stream ? expect.stringMatching(words) : '', failure: 'idle' });
    });

    it('gets the whole text at a slow pace, which spreads only a stream', async () => {
      const { text, arrivalsMs } = await answerTo({ text: TEXT, chunkDelayMs: stream ? 250 : 3_600_000 }, stream);
      expect(text).toBe(TEXT);
      // At the usual pace, all chunks arrive within 500 ms.
      expect(Math.max(...arrivalsMs) - Math.min(...arrivalsMs) > 1000).toBe(stream);
    });
  });
}
