import type { Dialect } from './behaviour.js';
import { type CompletionContent, type OpenaiForm, ollama, openaiIn, type Protocol, sse } from './response.js';

const THOUGHT = '<think>\n好的, überlegen 🤔\n</think>\n\n';
const FILTERS = [{ prompt_index: 0, content_filter_results: { hate: { filtered: false, severity: 'safe' } } }];
const TOOL = { id: 'call_1', type: 'function' } as const;

/** The answer is a call of the tool `name`. A stream sends the name first, then the arguments in pieces. */
function toolCallForm(name: string, argumentsOf: (text: string) => string): OpenaiForm {
  return {
    finish: 'tool_calls',
    message: (text) => ({ content: null, tool_calls: [{ ...TOOL, function: { name, arguments: argumentsOf(text) } }] }),
    deltas: (text) => [
      { content: null, tool_calls: [{ index: 0, ...TOOL, function: { name, arguments: '' } }] },
      ...argumentsOf(text)
        .split(/(?= )/)
        .map((piece) => ({ tool_calls: [{ index: 0, function: { arguments: piece } }] })),
    ],
  };
}

/** A dialect imitates the response format of some real providers. This table lists how each differs from plain OpenAI responses. */
const FORMS: Readonly<Record<Dialect, OpenaiForm>> = {
  plain: {},
  reasoning: { finish: 'length', message: (text) => ({ content: null, reasoning_content: text }) },
  empty: { finish: 'length' },
  'think-tags': {},
  refusal: { message: (text) => ({ content: null, refusal: text }) },
  'tool-calls': toolCallForm('say', (text) => JSON.stringify({ text })),
  'no-usage': { usage: () => undefined },
  'fractional-usage': {
    usage: (usage) => ({ ...usage, completion_tokens: usage.completion_tokens + 0.5, total_tokens: usage.total_tokens + 0.5 }),
  },
  azure: { pieces: (all) => [sse({ id: '', object: '', created: 0, model: '', choices: [], prompt_filter_results: FILTERS }), ...all] },
  aggregator: {
    fields: { model: 'maker/model-2026-01-01', provider: 'Maker' },
    usage: (usage) => ({ ...usage, cost: 0.000_12 }),
    usageInOwnChunk: true,
    pieces: (all) => [': PROCESSING\n\n', ...all],
  },
  'constant-id': { fields: { id: 'chatcmpl-local' } },
  'one-piece': { deltas: (content) => [{ content }], pieces: (all) => [all.join('')] },
};

const ollamaWithoutUsage: Protocol = { ...ollama, whole: ({ model, text }) => ({ model, response: text, done: true }) };

/** @param tool the tool that the answer calls, with its text as the arguments */
export function protocolIn(dialect: Dialect, name: 'openai' | 'ollama', tool?: string): Protocol {
  if (name === 'openai') return openaiIn({ ...FORMS[dialect], ...(tool === undefined ? {} : toolCallForm(tool, (text) => text)) });
  return dialect === 'no-usage' ? ollamaWithoutUsage : ollama;
}

/** Returns the text as a model of that dialect would write it, in either protocol. */
export function textIn(dialect: Dialect, text: CompletionContent['text']): string {
  if (dialect === 'empty') return '';
  return dialect === 'think-tags' ? `${THOUGHT}${text}` : text;
}

/** A model with hidden reasoning returns no text because it has used all the tokens that a short chat allows. */
const HIDDEN_REASONING_TOKENS = 64;

export const usageIn = (dialect: Dialect, usage: CompletionContent['usage']): CompletionContent['usage'] =>
  dialect === 'empty' ? { ...usage, completion: Math.max(usage.completion, HIDDEN_REASONING_TOKENS) } : usage;
