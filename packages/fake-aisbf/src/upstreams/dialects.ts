import type { Dialect } from './behaviour.js';
import { gemini } from './gemini.js';
import { type CompletionContent, type OpenaiDeviations, ollama, openaiProtocolWith, type Protocol, sse } from './response.js';
import { responsesProtocol } from './responses-api.js';

/** The reasoning that some models put before their reply. It includes non-ASCII characters, as real reasoning may. */
const THINK_BLOCK = '<think>\n好的, überlegen 🤔\n</think>\n\n';
const AZURE_FILTER_RESULTS = [{ prompt_index: 0, content_filter_results: { hate: { filtered: false, severity: 'safe' } } }];
const TOOL = { id: 'call_1', type: 'function' } as const;
const BEFORE_EACH_SPACE = /(?= )/;

/** A stream sends the name first, then the arguments word by word. */
function toolCallDeviations(name: string, argumentsOf: (text: string) => string): OpenaiDeviations {
  return {
    finish: 'tool_calls',
    message: (text) => ({ content: null, tool_calls: [{ ...TOOL, function: { name, arguments: argumentsOf(text) } }] }),
    deltas: (text) => [
      { content: null, tool_calls: [{ index: 0, ...TOOL, function: { name, arguments: '' } }] },
      ...argumentsOf(text)
        .split(BEFORE_EACH_SPACE)
        .map((piece) => ({ tool_calls: [{ index: 0, function: { arguments: piece } }] })),
    ],
  };
}

const DEVIATIONS_BY_DIALECT: Readonly<Record<Dialect, OpenaiDeviations>> = {
  plain: {},
  reasoning: { finish: 'length', message: (text) => ({ content: null, reasoning_content: text }) },
  empty: { finish: 'length' },
  'think-tags': {},
  refusal: { message: (text) => ({ content: null, refusal: text }) },
  'tool-calls': toolCallDeviations('say', (text) => JSON.stringify({ text })),
  'no-usage': { usage: () => undefined },
  'fractional-usage': {
    usage: (usage) => ({ ...usage, completion_tokens: usage.completion_tokens + 0.5, total_tokens: usage.total_tokens + 0.5 }),
  },
  azure: {
    pieces: (events) => [
      sse({ id: '', object: '', created: 0, model: '', choices: [], prompt_filter_results: AZURE_FILTER_RESULTS }),
      ...events,
    ],
  },
  aggregator: {
    fields: { model: 'maker/model-2026-01-01', provider: 'Maker' },
    usage: (usage) => ({ ...usage, cost: 0.000_12 }),
    usageInOwnChunk: true,
    pieces: (events) => [': PROCESSING\n\n', ...events],
  },
  'constant-id': { fields: { id: 'chatcmpl-local' } },
  'one-piece': { deltas: (content) => [{ content }], pieces: (events) => [events.join('')] },
};

const ollamaWithoutUsage: Protocol = { ...ollama, whole: ({ model, text }) => ({ model, response: text, done: true }) };

export type ProtocolName = 'openai' | 'ollama' | 'gemini' | 'responses';

/** @param tool if given, the response calls this tool, and the response's text becomes the call's arguments */
export function protocolForDialect(dialect: Dialect, name: ProtocolName, tool?: string): Protocol {
  if (name === 'gemini') return gemini;
  if (name === 'responses') return responsesProtocol(tool);
  if (name === 'openai') {
    const toolCall = tool === undefined ? {} : toolCallDeviations(tool, (text) => text);
    return openaiProtocolWith({ ...DEVIATIONS_BY_DIALECT[dialect], ...toolCall });
  }
  return dialect === 'no-usage' ? ollamaWithoutUsage : ollama;
}

export function textInDialect(dialect: Dialect, text: CompletionContent['text']): string {
  if (dialect === 'empty') return '';
  return dialect === 'think-tags' ? `${THINK_BLOCK}${text}` : text;
}

/** The dialect `empty` imitates a model that returns no text because its hidden reasoning used up this many tokens. */
const HIDDEN_REASONING_TOKENS = 64;

export const usageInDialect = (dialect: Dialect, usage: CompletionContent['usage']): CompletionContent['usage'] =>
  dialect === 'empty' ? { ...usage, completion: Math.max(usage.completion, HIDDEN_REASONING_TOKENS) } : usage;
