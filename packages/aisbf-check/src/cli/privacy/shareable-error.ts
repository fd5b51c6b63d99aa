import { errorFieldsInText } from '../../diagnose/facts/stated-error.js';
import { classifyError, codeOfClass } from '../../model/error-classes.js';
import { nameOrRemoved, type PublicFacts, TEXT_REMOVED } from './public-facts.js';

/** The fixed beginnings of a node's errors. They vary only in numbers, and in the name of a route or provider. */
const BEGINNINGS = [
  /^Provider '(?<name>[^']+)' is (?:manually disabled|temporarily unavailable|(?:in failure cooldown|disabled by a usage limit) for another \d{1,6}s)/d,
  /^(?:400: )?(?:User )?(?:rotation|autoselect|provider|model) '?(?<name>[^']+?)'? not found(?:\. Available autoselect:)?/di,
  /^(?:Internal Server Error|Connection error\.|Provider temporarily unavailable|All autoselect models failed|API key required|Not found)$/i,
  /^(?:No valid JSON objects found in response$|Model must be in format |(?:rotation )?delegation (?:loop|depth limit))/i,
  /^[45]\d\d: |^\[Errno \d{1,3}\] |^\d{4} \((?:\d\d|HY|XA)[\dS]\d\d\): /,
];

function beginningOf(text: string, facts: PublicFacts): { readonly length: number; readonly shareable: string } {
  const match = BEGINNINGS.map((pattern) => pattern.exec(text)).find((found) => found !== null);
  const [whole = ''] = match ?? [];
  const [start, end] = match?.indices?.groups?.['name'] ?? [];
  const shareable = start === undefined ? whole : whole.slice(0, start) + nameOrRemoved(whole.slice(start, end), facts) + whole.slice(end);
  return { length: whole.length, shareable };
}

/** Reduces the text of an error to its kind, in the form in which a node quotes a provider. */
export function shareableError(text: string, facts: PublicFacts): string {
  if (text === '' || facts.wasReceived(text)) return text;
  const { length, shareable } = beginningOf(text, facts);
  if (length === text.length) return shareable;
  const fields = errorFieldsInText(text);
  const errorClass = classifyError(fields);
  const status = fields.status ? `Error code: ${fields.status} - ` : '';
  const rest = errorClass === undefined ? TEXT_REMOVED : `{'message': '${TEXT_REMOVED}', 'code': '${codeOfClass(errorClass)}'}`;
  return shareable === '' ? `${status}${rest}` : `${shareable.trimEnd()} ${status}${rest}`;
}
