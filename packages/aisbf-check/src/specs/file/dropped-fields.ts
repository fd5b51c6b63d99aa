import { uniq } from 'es-toolkit';
import { chatSchema, OWN_CHAT_KEYS } from './spec-schema.js';
import type { DroppedFields, SpecSource } from './spec-source.js';

export const PASSED_ON = Object.keys(chatSchema.shape).filter((name) => !Object.hasOwn(OWN_CHAT_KEYS, name));

/** Nodes drop `stream_options` too, but a stream reports its usage without it. */
export const isMissedByProvider = (key: string): boolean => !PASSED_ON.includes(key) && key !== 'stream_options';

export type DroppedFieldsOfSpec = DroppedFields & { readonly source: SpecSource; readonly spec: string };

/** Adds one note for all specs. It needs no repair, because the application loses these fields too. */
export function noteDroppedFields(dropped: readonly DroppedFieldsOfSpec[]): void {
  const [first] = dropped;
  if (first === undefined) return;
  const keys = uniq(dropped.flatMap((one) => one.keys));
  const specs = uniq(dropped.map(({ spec }) => `"${spec}"`));
  const message = `released nodes do not pass ${keys.join(', ')} on to providers (in ${specs.join(', ')}); to accept that, write ${keys[0]}: null beside file`;
  first.source.warnings.push({ path: first.path, at: 'key', message, needsNoRepair: true });
}
