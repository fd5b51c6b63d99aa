import { hash } from 'node:crypto';
import { digest } from 'aisbf-check/runs';
import { attempt } from 'es-toolkit';
import { Lexer, parse } from 'yaml';
import { yamlText } from '../../generated-files/yaml-text.js';
import type { TextFile } from './chat-specs.js';

// An edit changes a value or a comment. A formatter changes neither, and nor do Git's line ends.

export const NOTICE =
  '# Written by aisbf-check lab --write-specs. The next run updates the request and the headers unless you edit them, and keeps all your edits.';
/** Version 0.2.0 wrote this notice, and took the checksums of the texts. */
export const OLD_NOTICE =
  '# Written by aisbf-check lab --write-specs. The next run replaces this file and its request, unless you edit one of them.';

export const withPlainLineEnds = (text: string): string => text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n');

/** Returns the comments that the team has written. */
export const commentsIn = (yaml: string): readonly string[] =>
  [...new Lexer().lex(yaml)]
    .filter((token) => token.startsWith('#') && !token.startsWith('# Checksums: ') && ![NOTICE, OLD_NOTICE].includes(token.trim()))
    .map((comment) => comment.slice(1).trim());

interface Content {
  readonly value: unknown;
  /** The text as the lab would write it. */
  readonly canonical: string;
}

function parsed({ name, text }: TextFile): Content {
  if (name.endsWith('.json')) {
    const value: unknown = JSON.parse(text);
    return { value, canonical: `${JSON.stringify(value, null, 2)}\n` };
  }
  const value: unknown = parse(text, { logLevel: 'error' });
  const comments = commentsIn(text);
  return { value: [value, comments], canonical: [OLD_NOTICE, ...comments, yamlText(value)].join('\n') };
}

/** A curl command counts as a text, and so does a file that cannot be parsed. */
function contentOf({ name, text: written }: TextFile): Content {
  const text = `${withPlainLineEnds(written).trimEnd()}\n`;
  const [, content] = name.endsWith('.curl') ? [] : attempt(() => parsed({ name, text }));
  return content ?? { value: text, canonical: text };
}

export const checksumOf = (file: TextFile): string => digest(contentOf(file).value);

export function hasChecksum(file: TextFile, checksum: string): boolean {
  const { value, canonical } = contentOf(file);
  return digest(value) === checksum || hash('sha256', canonical).startsWith(checksum);
}

/** Unlike a checksum, this minds the order of keys, which a model sees in the schema of a tool. */
export const differOnlyInFormat = (a: TextFile, b: TextFile): boolean =>
  a.name === b.name && contentOf(a).canonical === contentOf(b).canonical;
