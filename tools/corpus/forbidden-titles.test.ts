import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { catalogue } from '../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { formsOf, PLACEHOLDER } from '../../packages/aisbf-check/src/diagnose/findings/definition.js';
import { wantedShape } from './wanted.js';

const FILE = new URL('../../fixtures/corpus/lookalikes.wanted.yaml', import.meta.url);
const lookalikes = Object.entries(z.record(z.string(), wantedShape).parse(parse(readFileSync(FILE, 'utf8'))));

const NAMES_IN_LAB = ['aisbf-3', 'alpha', 'beta', 'gamma', 'MySQL', 'Redis'];

const textsOf = (field: 'title' | 'firstCheck'): readonly string[] =>
  catalogue
    .flatMap((definition) => [definition, ...Object.values(definition.variants ?? {})])
    .flatMap((wording) => wording[field] ?? [])
    .flatMap(formsOf)
    .flatMap((text) => NAMES_IN_LAB.map((name) => text.replace(PLACEHOLDER, name)));

/** Matches a `|` outside of parentheses. */
const OUTER_BAR = /\|(?![^(]*\))/;

it.each([
  ['never', 'title'],
  ['neverFirst', 'firstCheck'],
] as const)("each pattern under a lookalike's %s matches some %s, so that no rewording disarms it", (key, field) => {
  const texts = textsOf(field);
  const disarmed = lookalikes.flatMap(([name, wanted]) =>
    (wanted[key]?.source.split(OUTER_BAR) ?? [])
      .map((source) => new RegExp(source, 'i'))
      .filter((pattern) => !texts.some((text) => pattern.test(text)))
      .map(({ source }) => `${name}: ${source}`),
  );
  expect(disarmed).toEqual([]);
});
