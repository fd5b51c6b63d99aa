import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { catalogue } from '../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { formsOf, PLACEHOLDER } from '../../packages/aisbf-check/src/diagnose/findings/definition.js';
import { ALLOWED } from './support/allowed-phrases.js';
import { FORBIDDEN, FORBIDDEN_IN_PAGES, type ForbiddenPhrase } from './support/forbidden-phrases.js';
import { stringLiterals } from './support/string-literals.js';

const GENERATED = /<!-- (table|bench[^ ]*)\b[^>]*-->[\s\S]*?<!-- \/\1 -->/g;
const FENCED = /^([ ]*)```[\s\S]*?^\1```[ ]*$/gm;
const INDENTED = /^ {4}.*$/gm;
const INLINE = /`[^`]*`/g;
const LINK_TARGET = /\]\([^)]*\)/g;

/** Returns the prose of a page, without code, link targets and generated tables. */
const pageText = (markdown: string): string =>
  [GENERATED, FENCED, INDENTED, INLINE].reduce((text, code) => text.replaceAll(code, ' '), markdown).replaceAll(LINK_TARGET, ']');

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const isAllowed = (file: string, said: string) => ALLOWED.some((one) => one.file === file && said.includes(one.text));

let files: readonly string[];
beforeAll(async () => {
  const { stdout } = await execa('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: root });
  files = stdout.split('\n');
});

/** Returns the forbidden phrases in a text, each with its context and its replacement. */
const found = (file: string, text: string, phrases: readonly ForbiddenPhrase[]): readonly string[] =>
  phrases.flatMap(({ phrase, instead }) => {
    const match = phrase.exec(text);
    if (match === null || isAllowed(file, text)) return [];
    const around = text.slice(Math.max(0, match.index - 40), match.index + match[0].length + 40).replaceAll(/\s+/g, ' ');
    return [`${file}: "${match[0]}" in "${around}" (better: ${instead})`];
  });

describe('no forbidden phrase occurs', () => {
  test('in the strings of the program', () => {
    const sources = files.filter((file) => /^packages\/[^/]+\/src\/.*(?<!\.test)\.ts$/.test(file));
    expect(sources.length).toBeGreaterThan(300);
    expect(sources.flatMap((file) => stringLiterals(read(file)).flatMap((text) => found(file, text, FORBIDDEN)))).toEqual([]);
  });

  test('in the pages', () => {
    const pages = files.filter((file) => /^(?:docs\/.*|examples\/.*|README|CONTRIBUTING|CHANGELOG|packages\/.*)\.md$/.test(file));
    expect(pages.length).toBeGreaterThan(120);
    const paragraphs = pages.flatMap((file) =>
      pageText(read(file))
        .split(/\n\s*\n|\n(?=[|-])/)
        .map((text) => ({ file, text })),
    );
    expect(paragraphs.flatMap(({ file, text }) => found(file, text, [...FORBIDDEN, ...FORBIDDEN_IN_PAGES]))).toEqual([]);
  });

  test('in the titles and first checks of findings', () => {
    const wordings = catalogue.flatMap((definition) => [definition, ...Object.values(definition.variants ?? {})]);
    const texts = wordings.flatMap(({ title = '', firstCheck = '' }) => [title, firstCheck].flatMap(formsOf));
    expect(texts.flatMap((text) => found('findings', pageText(text.replaceAll(PLACEHOLDER, '…')), FORBIDDEN_IN_PAGES))).toEqual([]);
  });

  test('every exception is still needed', () => {
    expect(ALLOWED.filter(({ file, text }) => !read(file).includes(text))).toEqual([]);
  });
});

test('stringLiterals ignores comments, names and module names', () => {
  const source = [
    "import { a } from 'to blame';",
    '// now and then',
    ['const leftOut = `is $', '{a} left out`;'].join(''),
    "export const b = 'said';",
  ];
  expect(stringLiterals(source.join('\n'))).toEqual(['is … left out', 'said']);
});
