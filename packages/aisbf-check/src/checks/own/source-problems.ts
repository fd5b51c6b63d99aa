import { extname } from 'node:path';
import { isMisread } from '../../cluster-file/decode-text.js';
import { OwnCheckError } from './own-check-error.js';

/** Matches a line of a block comment, or a `//` comment up to the end of the line. */
const COMMENT = /^\s*\/?\*.*|(^|\s)\/\/.*/;
/** Matches a `defineCheck` call at the start of a line without `export`, bare or assigned to a variable. */
const UNEXPORTED_CHECK = /^((const|let|var) [^=]+=\s*)?defineCheck[(<]/m;

/** Decodes a custom check file, and rejects one that the loader would misread. @throws {OwnCheckError} */
export function sourceOf(file: string, bytes: Buffer): string {
  const extension = extname(file);
  if (extension !== extension.toLowerCase())
    throw new OwnCheckError(file, `its name ends with ${extension}`, `rename it to end with ${extension.toLowerCase()}`);
  const source = bytes.toString();
  // Invalid bytes are harmless in comments.
  const badLineIndex = source.split('\n').findIndex((line) => isMisread(line.replace(COMMENT, '')));
  if (badLineIndex >= 0) throw new OwnCheckError(file, `line ${badLineIndex + 1} is not UTF-8`, 'save the file as UTF-8');
  if (/^\s*```/.test(source)) throw new OwnCheckError(file, 'it begins with a Markdown fence (```)', 'remove both fence lines');
  return source;
}

/** True if a file that exports no check is a helper for other files, rather than a check whose author forgot the `export`. */
export const isHelper = (source: string): boolean => /\bexports?\b/.test(source) && !UNEXPORTED_CHECK.test(source);
