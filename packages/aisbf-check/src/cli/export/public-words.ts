import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkPages, docsFolder } from '../../model/package-info.js';

/** This file in `docs` lists the vocabulary of AISBF, MySQL and Redis. It contains no name from a real cluster. */
const AISBF_WORDS_FILE = 'aisbf-words.txt';

/** Matches a fenced block of commands or output, or an HTML comment. Such examples contain names, such as `bob`, that could be a user's. */
const EXAMPLE = /^```(?:text|sh|sql)\n[\s\S]*?^```$|^<!--.*-->$/gm;

const WORD = /\p{L}+/gu;

function readMarkdownFiles(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.md'));
  return names.map((name) => readFileSync(join(folder, name), 'utf8'));
}

/**
 * Returns the words that an anonymised run record may keep, in lower case. They come from the public documentation of findings and checks,
 * so they reveal nothing private.
 * @example It has `insufficient` and `maxclients`, which occur in error messages, but not `bob`.
 */
export function publicWords(): ReadonlySet<string> {
  const docs = docsFolder();
  const vocabulary = readFileSync(join(docs, AISBF_WORDS_FILE), 'utf8');
  const findingTexts = readMarkdownFiles(join(docs, 'findings')).map((page) => page.replaceAll(EXAMPLE, ''));
  const checkTexts = [...checkPages().values()].map((file) => readFileSync(file, 'utf8'));
  const words = [vocabulary, ...findingTexts, ...checkTexts].flatMap((text) => text.match(WORD) ?? []);
  return new Set(words.map((word) => word.toLowerCase()));
}
