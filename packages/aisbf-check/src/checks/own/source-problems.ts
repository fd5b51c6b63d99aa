import { extname } from 'node:path';
import { encodingOf, UNDECODED } from '../../cluster-file/decode-text.js';
import { OwnCheckError } from './own-check-error.js';

const COMMENT = /^\s*\/?\*.*|(^|\s)\/\/.*/;

/** Decodes a custom check file, and rejects one that the loader would misread. @throws {OwnCheckError} */
export function sourceOf(file: string, bytes: Buffer): string {
  const extension = extname(file);
  if (extension !== extension.toLowerCase())
    throw new OwnCheckError(file, `its name ends with ${extension}`, `rename it to end with ${extension.toLowerCase()}`);
  if (encodingOf(bytes) !== 'utf-8') throw new OwnCheckError(file, 'it is saved as UTF-16', 'save it as UTF-8');
  const source = bytes.toString();
  const line = source.split('\n').findIndex((text) => text.replace(COMMENT, '').includes(UNDECODED)) + 1;
  if (line > 0) throw new OwnCheckError(file, `line ${line} is not UTF-8`, 'save the file as UTF-8');
  if (/^\s*```/.test(source)) throw new OwnCheckError(file, 'it begins with a Markdown fence (```)', 'remove both fence lines');
  return source;
}

/** True if a file without an exported check is a helper: it exports something else and has no `defineCheck` call that lacks its export. */
export const isHelper = (source: string): boolean =>
  /\bexports?\b/.test(source) && !/^((const|let|var) [^=]+=\s*)?defineCheck[(<]/m.test(source);
