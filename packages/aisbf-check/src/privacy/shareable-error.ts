import { errorFieldsInText } from '../diagnose/facts/stated-error.js';
import { classifyError, codeOfClass } from '../model/error-classes.js';
import { nameOrRemoved, type PublicFacts, TEXT_REMOVED } from './public-facts.js';

/**
 * The fixed beginnings of a node's errors. They vary only in numbers, and in the name of a route or provider, which the group `name`
 * captures. The flag `d` makes the position of that group available.
 */
const FIXED_BEGINNINGS = [
  // Provider 'alpha' is in failure cooldown for another 280s
  /^Provider '(?<name>[^']+)' is (?:manually disabled|temporarily unavailable|(?:in failure cooldown|disabled by a usage limit) for another \d{1,6}s)/d,
  // Rotation quick not found
  /^(?:400: )?(?:User )?(?:rotation|autoselect|provider|model) '?(?<name>[^']+?)'? not found(?:\. Available autoselect:)?/di,
  // Whole messages without a variable part, and then beginnings without one.
  /^(?:Internal Server Error|Connection error\.|Provider temporarily unavailable|All autoselect models failed|API key required|Not found)$/i,
  /^(?:No valid JSON objects found in response$|Model must be in format |(?:rotation )?delegation (?:loop|depth limit))/i,
  // An HTTP status: `503: `
  /^[45]\d\d: /,
  // An error of the operating system: `[Errno 111] `
  /^\[Errno \d{1,3}\] /,
  // An error of MySQL: `1146 (42S02): `
  /^\d{4} \((?:\d\d|HY|XA)[\dS]\d\d\): /,
];

/** Returns the matched beginning. The route or provider in it stays only if its name is public. */
function withoutPrivateName(match: RegExpExecArray, facts: PublicFacts): string {
  const [beginning] = match;
  const position = match.indices?.groups?.['name'];
  if (position === undefined) return beginning;
  const [start, end] = position;
  return beginning.slice(0, start) + nameOrRemoved(beginning.slice(start, end), facts) + beginning.slice(end);
}

/**
 * Replaces a message by the provider's status that it quotes and by its error class, each if known. The result imitates the way in which
 * a node quotes a provider, so that the diagnosis can read both again.
 */
function describeStatusAndClass(text: string): string {
  const fields = errorFieldsInText(text);
  const status = fields.status ? `Error code: ${fields.status} - ` : '';
  const errorClass = classifyError(fields);
  if (errorClass === undefined) return `${status}${TEXT_REMOVED}`;
  return `${status}{'message': '${TEXT_REMOVED}', 'code': '${codeOfClass(errorClass)}'}`;
}

/**
 * Decides what another service may get of an error message, which may quote a private request: its fixed beginning and its class.
 * A message stays whole if one of this tool's own requests received it too, because it then cannot come from a user's request.
 * @example
 * `Provider 'Erika' not found` becomes `Provider '[text removed]' not found`.
 * `Error code: 400 - {'message': 'No, Erika'}` becomes `Error code: 400 - {'message': '[text removed]', 'code': 'kind: bad-request'}`.
 */
export function shareableError(text: string, facts: PublicFacts): string {
  if (text === '' || facts.wasReceived(text)) return text;
  const match = FIXED_BEGINNINGS.map((pattern) => pattern.exec(text)).find((found) => found !== null);
  if (match === undefined) return describeStatusAndClass(text);
  const beginning = withoutPrivateName(match, facts);
  const isWholeText = match[0] === text;
  return isWholeText ? beginning : `${beginning.trimEnd()} ${describeStatusAndClass(text)}`;
}
