import { type Json, type JsonObject, jsonProperty } from '../json.js';

function rebuildMessage(message: Json, providerType: string): readonly JsonObject[] {
  const field = (name: string) => jsonProperty(message, name) ?? undefined;
  const isCoderai = providerType === 'coderai';
  const isToolResult = field('role') === 'tool';
  const callId = isToolResult || isCoderai ? field('tool_call_id') : undefined;
  if (isToolResult && (callId === undefined || (isCoderai && callId === ''))) return [];
  return [{ role: field('role'), tool_call_id: callId, content: field('content'), tool_calls: field('tool_calls'), name: field('name') }];
}

/** A node builds each message anew. That drops null fields, unknown fields, and a tool's result that names no call. */
export const rebuildMessages = (messages: readonly Json[], providerType: string): readonly JsonObject[] =>
  messages.flatMap((message) => rebuildMessage(message, providerType));
