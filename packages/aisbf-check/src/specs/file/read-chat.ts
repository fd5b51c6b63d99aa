import { didYouMean } from '../../cluster-file/did-you-mean.js';
import { modelNameSchema as modelName } from '../../cluster-file/value-schemas.js';
import type { ChatAction } from '../../model/spec.js';
import type { Field } from './field.js';
import { chatSchema, stepSchema } from './spec-schema.js';
import { variablesIn } from './variables.js';

const KNOWN_FIELDS = Object.keys(chatSchema.shape);

/**
 * Reports a key of `chat` that is not a known field. A misspelt or misplaced key is an error. Any other key only gets a warning, and is
 * still sent, because real applications send such fields too.
 */
function reportUnknownField(field: Field, key: string): void {
  const suggestion = didYouMean(key, KNOWN_FIELDS);
  if (suggestion !== '') field.failKey(`unknown key${suggestion}`);
  else if (Object.hasOwn(stepSchema.shape, key)) field.failKey('belongs beside chat, not inside it');
  else
    field.warnAsUnclear(
      `released nodes drop this field, so no provider sees it; they pass on ${KNOWN_FIELDS.filter((name) => name !== 'prompt').join(', ')}`,
    );
}

/** Reads the `chat` key of a step in a spec (a user's YAML test), and reports errors on the field. Returns undefined without a valid model. */
export function readChat(chat: Field): ChatAction | undefined {
  const written = chat.readValidKeys(chatSchema);
  if (written === undefined) return undefined;
  for (const key of chat.keys) if (!KNOWN_FIELDS.includes(key)) reportUnknownField(chat.get(key), key);
  // A misspelt key was reported above, and must not be reported as missing too. So a key is lacking only if no written key resembles it.
  const lacks = (...wantedKeys: readonly string[]): boolean => chat.keys.every((key) => didYouMean(key, wantedKeys) === '');
  if (lacks('model')) chat.get('model').failAsMissing('which route does the chat call?');
  if (lacks('prompt', 'messages')) chat.get('prompt').failAsMissing('add prompt or messages');
  if (chat.get('prompt').exists && chat.get('messages').exists) chat.get('prompt').failKey('write prompt or messages, not both');

  const { model, prompt, ...fields } = written;
  if (model === undefined) return undefined;
  // `read` reports a malformed model name. A name with a `{{variable}}` is not known before the run, so it cannot be checked here.
  if (variablesIn(model).length === 0) chat.get('model').read(modelName);
  if (prompt === undefined) return { kind: 'chat', model, fields };
  return { kind: 'chat', model, fields: { messages: [{ role: 'user', content: prompt }], ...fields } };
}
