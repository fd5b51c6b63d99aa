import { readFileSync } from 'node:fs';
import { kebabCase } from 'es-toolkit';
import { expect, test } from 'vitest';
import { forTerminal } from '../../packages/aisbf-check/src/cli/explain/for-terminal.js';
import { catalogue } from '../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { formsOf } from '../../packages/aisbf-check/src/diagnose/findings/definition.js';
import { BALANCER_SETTINGS } from '../../packages/aisbf-check/src/diagnose/phrases/balancer-settings.js';

const read = (name: string): string => readFileSync(new URL(`../../docs/${name}.md`, import.meta.url), 'utf8');
const page = read('reference/balancers');

test('the page has a row for each setting that a finding can name', () => {
  const rows = [...page.matchAll(/^\| <a id="([\w-]+)"><\/a>(.+?) \|/gm)].map(([, anchor, setting]) => [anchor, setting]);
  expect(rows).toEqual(BALANCER_SETTINGS.map((setting) => [kebabCase(setting), setting]));
});

test('a terminal shows each row as a list of the four programs, without HTML', () => {
  const text = forTerminal(page, 100);
  expect(text).toMatch(/^- Buffering\n.*\n {2}- nginx: .+\n {2}- HAProxy: .+\n {2}- Traefik: .+\n {2}- Caddy: .+$/m);
  expect(text).not.toContain('<a ');
});

test('a first check that names nginx also names the row for other balancers', () => {
  const wordings = catalogue.flatMap((definition) => [definition, ...Object.values(definition.variants ?? {})]);
  const naming = wordings.flatMap(({ firstCheck = '' }) => formsOf(firstCheck)).filter((text) => text.includes('nginx'));
  expect(naming.length).toBeGreaterThan(0);
  expect(naming.filter((text) => !text.includes('explain balancers'))).toEqual([]);
});

test('the page of a finding that has advice for nginx also links to a row', () => {
  const naming = catalogue.map(({ id }) => id).filter((id) => /in nginx|nginx:/i.test(read(`findings/${id}`)));
  expect(naming.length).toBeGreaterThan(0);
  expect(naming.filter((id) => !read(`findings/${id}`).includes('balancers.md#'))).toEqual([]);
});
