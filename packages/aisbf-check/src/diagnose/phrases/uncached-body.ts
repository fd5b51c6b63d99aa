import { MARKER_IN_JSON, MARKER_LENGTH } from '../../model/cache-marker.js';
import { shellQuote } from '../../model/shell-quote.js';

const RANDOM_SOURCE = '/dev/urandom | tr -dc 0-9a-f';

const randomHex = (digits: number): string => `od -An -N${digits / 2} -tx1 ${RANDOM_SOURCE}`;

/** The unique part of a user's prompt and of a built-in one, each with a command that prints a new one. */
const UNIQUE_PARTS = [
  { pattern: MARKER_IN_JSON, command: String.raw`${randomHex(MARKER_LENGTH)} | sed 's/[0-7]/ /g;s/[89a-f]/\\n/g'` },
  { pattern: /[0-9a-f]{20}(?<=aisbf-check[ :][^"]{20,200})/, command: randomHex(20) },
];

/** Quotes the JSON body of a chat for a shell that makes the prompt unique. A fixed prompt would be cached after the first paste. */
export function quoteUncachedBody(json: string): string {
  for (const { pattern, command } of UNIQUE_PARTS) {
    const match = pattern.exec(json);
    if (match === null) continue;
    // A terminal does not show the ends of a selection marker, so they are written as escapes of JSON.
    const edge = match[0].startsWith('\uFEFF') ? String.raw`\ufeff` : '';
    const before = json.slice(0, match.index) + edge;
    const after = edge + json.slice(match.index + match[0].length);
    return `${shellQuote(before)}"$(${command})"${MARKER_IN_JSON.test(after) ? quoteUncachedBody(after) : shellQuote(after)}`;
  }
  return shellQuote(json);
}

/** A `#` in a prompt is followed by the quote that closes the body. */
const TRAILING_COMMENT = /; # [^']*$/;

/** Explains the part that {@link quoteUncachedBody} added. It takes a whole command line, because nothing can follow a comment. */
export function withCacheComment(command: string): string {
  if (!command.includes(RANDOM_SOURCE)) return command;
  return `${command}; ${TRAILING_COMMENT.test(command) ? '' : '# '}the part with /dev/urandom bypasses the cache`;
}
