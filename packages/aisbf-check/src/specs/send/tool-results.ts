import { takeWhile } from 'es-toolkit';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Json } from '../../model/test-result.js';
import { asText } from '../variables.js';
import type { JsonFields } from './chat-body.js';

/** Returns the message that stands for a tool's result in a spec, where the calls and their ids are not known yet. */
export const toolResultMessage = (tool: string, content: Json): Json => ({ role: 'tool', resultOf: tool, content });

const fieldOf = (value: Json | undefined, name: string): Json | undefined => (isJsonObject(value) ? value[name] : undefined);

const isToolResult = (message: Json): boolean => fieldOf(message, 'resultOf') !== undefined;

/** Replaces each {@link toolResultMessage} with one message for each call of its tool, in the order of the model's calls. */
export function withToolResults(fields: JsonFields): JsonFields {
  const { messages } = fields;
  if (!isJsonList(messages) || !messages.some(isToolResult)) return fields;
  function withResults(message: Json, index: number, all: readonly Json[]): readonly Json[] {
    const results = takeWhile(all.slice(index + 1), isToolResult);
    const calls = fieldOf(message, 'tool_calls');
    const answers = (isJsonList(calls) ? calls : []).flatMap((call) => {
      const result = results.find((one) => fieldOf(one, 'resultOf') === fieldOf(fieldOf(call, 'function'), 'name'));
      if (result === undefined) return [];
      return { role: 'tool', tool_call_id: fieldOf(call, 'id') ?? null, content: asText(fieldOf(result, 'content') ?? null) };
    });
    return isToolResult(message) ? [] : [message, ...answers];
  }
  return { ...fields, messages: messages.flatMap(withResults) };
}
