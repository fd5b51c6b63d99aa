import { isEqual, omit, union } from 'es-toolkit';
import type { ReplayedResponse } from './replay.js';
import { LIMIT_FIELDS, type RequestChanges } from './request-changes.js';

/** With other errors, such as 401 or 503, a provider fails whatever the request says. */
const STATUSES_ABOUT_REQUEST = [200, 400, 413, 422];

export const dependsOnRequest = ({ status = 0, ending }: ReplayedResponse): boolean =>
  ending === undefined && STATUSES_ABOUT_REQUEST.includes(status);

const numbersIn = (text: string): readonly number[] =>
  (text.replace(/(?<=\d),(?=\d{3})/g, '').match(/(?<![\w.-])\d+(\.\d+)?\b/g) ?? []).map(Number);

/** An error such as "8000 is too large, at most 4096" holds until the value has reached the other number. */
function meetsError(error: string, before: unknown, after: unknown): boolean {
  if (before === undefined || after === undefined) return true;
  if (typeof before !== 'number' || typeof after !== 'number') return error.includes(String(before));
  const bounds = numbersIn(error).filter((number) => number !== before);
  if (bounds.length === 0) return /\b(large|high|small|low|exceeds?|range)\b/i.test(error);
  return bounds.some((bound) => (bound < before ? after <= bound : after >= bound));
}

/**
 * Decides whether a recorded response also stands for a request that the node now passes on differently.
 * @param isCut whether the recorded answer ended at a token limit
 */
export function responseHolds(response: ReplayedResponse, recorded: RequestChanges, now: RequestChanges, isCut = false): boolean {
  if (!isEqual(omit(recorded, ['fields']), omit(now, ['fields']))) return false;
  const fields = union(Object.keys(recorded.fields), Object.keys(now.fields)).map((name) => {
    const [old, current] = [recorded.fields[name], now.fields[name]];
    return { name, before: old ? old.to : current?.from, after: current ? current.to : old?.from };
  });
  const changed = fields.filter(({ before, after }) => before !== after);
  if (response.status === 200) {
    // A limit changes only an answer that reaches it.
    return !changed.some(({ name }) => (LIMIT_FIELDS.includes(name) ? isCut : name in recorded.fields));
  }
  const error = response.body ?? '';
  const named = fields.filter(({ name }) => error.split(/\W+/).includes(name.replace('messages.', '')));
  if (named.length === 0) return !changed.some(({ name }) => name in recorded.fields);
  return !named.some((field) => changed.includes(field) && meetsError(error, field.before, field.after));
}
