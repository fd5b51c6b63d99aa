import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { catalogue } from '../findings/catalogue.js';
import { NEXT_COMMANDS } from './next-commands.js';
import { readPhrase } from './phrase.js';
import { SCOPES } from './scopes.js';
import { FORMATS, PLACEHOLDER } from './template.js';
import { TRAITS } from './traits.js';

/** The compiler does not read pages: a misspelt word there would select nothing, and nobody would notice. */

const src = join(import.meta.dirname, '../..');
const source = ['checks', 'contracts', 'model', 'patterns', 'diagnose/name', 'judge/observer']
  .flatMap((folder) => readdirSync(join(src, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(src, folder, name)))
  .filter((path) => /(?<!\.test)\.ts$/.test(path))
  .map((path) => readFileSync(path, 'utf8'))
  .join();
const literals = new Set(source.match(/(?<=')[\w-]+(?=')/g));
const keys = new Set(source.match(/\w+(?=\??[:(,])/g));

/** Texts below these keys, at any depth. */
function textsAt(value: unknown, wanted: RegExp, key = ''): readonly string[] {
  if (typeof value === 'string') return wanted.test(key) ? [value] : [];
  if (Array.isArray(value)) return value.flatMap((item) => textsAt(item, wanted, key));
  return Object.entries(value ?? {}).flatMap(([name, inner]) => textsAt(inner, wanted, `${key}.${name}`));
}

const phrasesOf = (page: unknown) => textsAt(page, /\.(failure|always|among|if|unless|also|brings|(?<!when\.)of)$/);
const wordsOf = (page: unknown) => phrasesOf(page).flatMap((phrase) => phrase.split(/\s+/));

it.each(Object.entries(catalogue))('%s uses only codes, fields, formats and commands that exist', (_, page) => {
  for (const phrase of phrasesOf(page)) readPhrase(phrase);
  const codes = wordsOf(page).flatMap((word) => /^(?:(?:code|check|class|refusal)!?=)?([\w|-]+)$/.exec(word)?.[1]?.split('|') ?? []);
  const placeholders = [
    ...textsAt(page, /\.(facts|values|next|suspect)\b/)
      .join()
      .matchAll(PLACEHOLDER),
  ];
  const paths = [...wordsOf(page).flatMap((word) => /^[\w./]+(?=!?[=~>])/.exec(word) ?? []), ...placeholders.map(([, path = '']) => path)];
  expect([
    ...codes.filter((code) => !literals.has(code)),
    ...paths.flatMap((path) => path.split(/[./]/)).filter((field) => !keys.has(field)),
    ...placeholders.map(([, , format = 'list']) => format).filter((format) => !(format in FORMATS)),
    ...textsAt(page, /\.next$/).filter((next) => !(next.replace(/ .*/, '') in NEXT_COMMANDS)),
  ]).toEqual([]);
});

it('some page uses each trait and each scope', () => {
  const used = new Set(wordsOf(catalogue).flatMap((word) => word.split(':')[1]?.split('|') ?? []));
  expect([...Object.keys(TRAITS), ...Object.keys(SCOPES)].filter((name) => !used.has(name))).toEqual([]);
});
