/** OpenAI's Responses API. From 0.99.92 on, the provider type `codex` calls it to offer tools to a reasoning model. */
import { z } from 'zod';
import { type Completion, readCompletion } from './prompt.js';
import { type CompletionContent, type Protocol, splitIntoWords, sse } from './response.js';

const itemSchema = z.looseObject({ type: z.string().catch(''), content: z.unknown().optional(), output: z.unknown().optional() });
const requestSchema = z.looseObject({
  instructions: z.string().catch(''),
  input: z.array(itemSchema).catch([]),
  tools: z.array(z.object({ name: z.string() })).catch([]),
});

export function readResponsesCompletion(body: unknown): Completion {
  const { instructions, input, tools, ...rest } = requestSchema.catch(() => requestSchema.parse({})).parse(body);
  return readCompletion({
    ...rest,
    prompt: instructions,
    messages: input.map(({ type, content, output }) => (type === 'function_call_output' ? { role: 'tool', content: output } : { content })),
    tools: tools.map((tool) => ({ function: tool })),
  });
}

const event = (type: string, fields: object): string => `event: ${type}\n${sse({ type, ...fields })}`;

/** @param tool if given, the response calls this tool, and the response's text holds the call's arguments */
export function responsesProtocol(tool: string | undefined): Protocol {
  const itemOf = (text: string): object =>
    tool === undefined
      ? { id: 'item_1', type: 'message', role: 'assistant', content: [{ type: 'output_text', text }] }
      : { id: 'item_1', type: 'function_call', call_id: 'call_1', name: tool, arguments: text };
  const whole = ({ provider, number, model, text, usage }: CompletionContent) => ({
    id: `resp_${provider}_${number}`,
    object: 'response',
    status: 'completed',
    model,
    output: [itemOf(text)],
    usage: { input_tokens: usage.prompt, output_tokens: usage.completion, total_tokens: usage.prompt + usage.completion },
  });
  const deltaType = tool === undefined ? 'response.output_text.delta' : 'response.function_call_arguments.delta';
  return {
    streamType: 'text/event-stream',
    whole,
    stream: (content) => [
      event('response.created', { response: { ...whole(content), status: 'in_progress', output: [], usage: null } }),
      event('response.output_item.added', { output_index: 0, item: itemOf('') }),
      ...splitIntoWords(content.text).map((delta) => event(deltaType, { output_index: 0, item_id: 'item_1', delta })),
      event('response.output_item.done', { output_index: 0, item: itemOf(content.text) }),
      event('response.completed', { response: whole(content) }),
    ],
  };
}
