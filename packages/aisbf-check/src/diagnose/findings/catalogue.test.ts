import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { catalogue } from './catalogue.js';
import { formsOf, PLACEHOLDER, type Variant } from './definition.js';

const folder = join(import.meta.dirname, '../../../../../docs/findings');

it('each finding has one definition and one page', () => {
  const pages = readdirSync(folder).filter((name) => name !== 'README.md');
  expect(catalogue.map(({ id }) => `${id}.md`).toSorted()).toEqual(pages.toSorted());
});

const SECTIONS = ['What happened', 'Confirm', 'Fix', 'How it is detected'];

it.each(catalogue.map(({ id }) => id))('the page of %s has every section', (id) => {
  const page = readFileSync(join(folder, `${id}.md`), 'utf8');
  expect(page.startsWith(`# ${id}\n`)).toBe(true);
  const sections = page.split(/^## /m).slice(1);
  expect(sections.map((section) => section.split('\n')[0])).toEqual(SECTIONS);
  for (const section of sections) expect(section.split('\n').slice(1).join('').trim().length).toBeGreaterThan(20);
});

it('a definition that detects its finding has a value for each placeholder', () => {
  const missing = catalogue.flatMap((definition) => {
    const { id, values = {}, variants = {} } = definition;
    const detected = [definition, ...Object.values(variants)].filter(
      ({ detect, when, refinesWhen }: Variant) => detect ?? when ?? refinesWhen,
    );
    const texts = detected.flatMap(({ title = definition.title, firstCheck = definition.firstCheck }) =>
      [title, firstCheck].flatMap(formsOf),
    );
    const names = [...texts.join().matchAll(PLACEHOLDER)].map(([, name = '']) => name);
    return names
      .filter((name) => !['suspect', 'suspects', 'quotedSuspects', ...Object.keys(values)].includes(name))
      .map((name) => `${id}: {${name}}`);
  });
  expect(missing).toEqual([]);
});
