import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkPages, docsFolder } from '../../model/package-info.js';

/** This file in `docs` lists the vocabulary of AISBF, MySQL and Redis. It contains no name from a real cluster. */
const AISBF_WORDS_FILE = 'aisbf-words.txt';

/** Example commands and outputs contain names, such as `bob`, that could also be a user's. */
const EXAMPLE = /^```(?:text|sh|sql)\n[\s\S]*?^```$|^<!--.*-->$/gm;

function readMarkdownFiles(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.md'));
  return names.map((name) => readFileSync(join(folder, name), 'utf8'));
}

/** Returns the words that an anonymised run record may keep: those of the public documentation, in lower case. They reveal nothing private. */
export function publicWords(): ReadonlySet<string> {
  const docs = docsFolder();
  const texts = [
    readFileSync(join(docs, AISBF_WORDS_FILE), 'utf8'),
    ...readMarkdownFiles(join(docs, 'findings')).map((page) => page.replaceAll(EXAMPLE, '')),
    ...[...checkPages().values()].map((file) => readFileSync(file, 'utf8')),
  ];
  return new Set(texts.flatMap((text) => text.match(/\p{L}+/gu) ?? []).map((word) => word.toLowerCase()));
}
