import { isList, isObject, type Json, type JsonObject } from '../json.js';

// A real AISBF node parses a provider's completion with OpenAI's Python SDK and serialises it again. That adds a null for each field
// that the SDK knows and the provider omitted. Unknown fields are kept. These lists name the fields that the SDK knows.
const completionFields = [
  'id',
  'choices',
  'created',
  'model',
  'object',
  'metadata',
  'moderation',
  'service_tier',
  'system_fingerprint',
  'usage',
];
const choiceFields = ['finish_reason', 'index', 'logprobs', 'message'];
const messageFields = ['content', 'refusal', 'role', 'annotations', 'audio', 'function_call', 'tool_calls'];
const usageFields = ['completion_tokens', 'prompt_tokens', 'total_tokens', 'completion_tokens_details', 'prompt_tokens_details'];

const withNullDefaults = (fields: readonly string[], value: JsonObject): JsonObject => ({
  ...Object.fromEntries(fields.map((field) => [field, value[field] ?? null])),
  ...value,
});

const withNullDefaultsIfObject = (fields: readonly string[], value: Json | undefined): Json =>
  isObject(value) ? withNullDefaults(fields, value) : (value ?? null);

function serialiseChoice(value: Json): Json {
  return isObject(value)
    ? withNullDefaults(choiceFields, { ...value, message: withNullDefaultsIfObject(messageFields, value['message']) })
    : value;
}

export function serialiseLikeSdk(completion: JsonObject): JsonObject {
  const { choices } = completion;
  return withNullDefaults(completionFields, {
    ...completion,
    choices: isList(choices) ? choices.map(serialiseChoice) : (choices ?? null),
    usage: withNullDefaultsIfObject(usageFields, completion['usage']),
  });
}
