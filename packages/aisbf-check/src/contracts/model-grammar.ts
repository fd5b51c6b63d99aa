import type { ModelRef } from './contract.js';

/**
 * Maps each prefix of a model name, such as `rotation` in `rotation/quick`, to the kind of AISBF route that it selects.
 * Released nodes also accept the two plural forms.
 */
const KINDS = {
  rotation: 'rotation',
  rotations: 'rotation',
  autoselect: 'autoselect',
  autoselections: 'autoselect',
  'user-provider': 'user-provider',
  'user-rotation': 'user-rotation',
  'user-autoselect': 'user-autoselect',
} as const;

const isKind = (word: string): word is keyof typeof KINDS => Object.hasOwn(KINDS, word);

/**
 * Parses a model name. AISBF's documents write `autoselect:chat-default`, and released nodes expect `autoselect/chat-default`
 * (docs/internals/aisbf 1.5). Only the known kinds accept a colon. Any other name is `PROVIDER/MODEL`, split at the first slash, and the
 * model may contain further slashes and colons.
 * @returns undefined if the name has neither form, or if an id is empty
 */
export function parseModel(text: string): ModelRef | undefined {
  const separatorIndex = /[:/]/.exec(text)?.index;
  // Ids may contain spaces, but one right after the colon is a typing mistake.
  if (separatorIndex === undefined || /^[\w-]+:\s|[\r\n]/.test(text)) return undefined;
  const prefix = text.slice(0, separatorIndex);
  const id = text.slice(separatorIndex + 1);
  if (isKind(prefix)) return id === '' ? undefined : { kind: KINDS[prefix], id };
  const slash = text.indexOf('/');
  if (slash <= 0 || slash === text.length - 1) return undefined;
  return { kind: 'provider', id: text.slice(0, slash), model: text.slice(slash + 1) };
}

export const modelName = (model: ModelRef, separator = '/'): string =>
  model.kind === 'provider' ? `${model.id}/${model.model}` : `${model.kind}${separator}${model.id}`;
