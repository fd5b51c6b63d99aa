import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { releasedAccess } from '../../packages/aisbf-check/src/contracts/access.js';
import { releasedDashboard } from '../../packages/aisbf-check/src/contracts/dashboard.js';
import { releasedEndpoints } from '../../packages/aisbf-check/src/contracts/endpoints.js';
import { QUIRKS } from '../../packages/aisbf-check/src/contracts/quirks.js';
import { behaviours } from '../../packages/fake-aisbf/src/conformance/registry.js';
import { QUIRKS_AND_FAULTS } from '../../packages/fake-aisbf/src/node/quirks.js';
import { anchorOf, citable, citedIn } from './support/measured-notes.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const filesIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ending) && !/(?:^|\/)(?:node_modules|dist|support)\//.test(file))
    .map((file) => posix.join(folder, file));

const notes = filesIn('docs/internals/aisbf', '.md');
const known = new Set(notes.flatMap((page) => citable(read(page))));
const missing = (cited: readonly string[]): readonly string[] => cited.filter((reference) => !known.has(reference));

test('a citation is split into sections, items and remarks', () => {
  const text = '/**\n * Measured; docs/internals/aisbf 1.6 (error table, 7 rows),\n * D4, 9 row 35 (tiktoken) and 12.B 3. 5 more\n */';
  expect(citedIn(text)).toEqual(['1.6', 'D4', '9 35', '12.B 3']);
  expect(citable('## 9 Modes\n\n| # | a |\n|---|---|\n| 25, 26 | b |\n\n### D1 c\n\n1. d')).toEqual(['9', '9 25', '9 26', 'D1', 'D1 1']);
});

test('every citation of the measured notes leads to a section that exists', () => {
  const sources = [...filesIn('packages', '.ts'), ...filesIn('tests', '.ts')].filter((file) => file !== 'tests/docs/citations.test.ts');
  const citing = sources.map((file) => ({ file, text: read(file) })).filter(({ text }) => text.includes('docs/internals/aisbf '));
  expect(citing.length).toBeGreaterThan(30);
  expect(citing.flatMap(({ file, text }) => missing(citedIn(text)).map((reference) => `${file}: ${reference}`))).toEqual([]);
  // A citation in any other form would go unchecked.
  const unread = /docs\/internals\/aisbf (?!\$\{|\d|[DE]\d)/;
  expect(citing.filter(({ text }) => unread.test(text)).map(({ file }) => file)).toEqual([]);
});

test('every fact of the contract, the fake node and the conformance suite cites a section that exists', () => {
  const facts = [
    ...Object.values(releasedEndpoints),
    ...releasedAccess,
    releasedDashboard,
    ...Object.values(QUIRKS),
    ...Object.values(QUIRKS_AND_FAULTS),
  ]
    .map(({ citation }) => citation)
    .filter((citation) => !/^docs\/reference\/(?:faults|variations)\.md/.test(citation))
    .concat(behaviours.map(({ citation }) => `docs/internals/aisbf ${citation}`));
  expect(facts.filter((citation) => citedIn(citation).length === 0)).toEqual([]);
  expect(missing(facts.flatMap(citedIn))).toEqual([]);
});

test('every link to a heading or a table row leads to it', () => {
  const anchors = (page: string): readonly string[] =>
    [...read(page).matchAll(/^#+ (.*)$|<a id="([\w-]+)">/gm)].map(([, heading = '', row]) => row ?? anchorOf(heading));
  const links = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', 'tests/README.md', ...filesIn('docs', '.md')].flatMap(
    (page) =>
      [...read(page).matchAll(/\]\((?<to>[^)#\s:]*)#(?<anchor>[^)\s]+)\)/g)].map(({ groups: { to = '', anchor = '' } = {} }) => ({
        link: `${page}: ${to}#${anchor}`,
        to: to === '' ? page : posix.join(posix.dirname(page), to),
        anchor,
      })),
  );
  expect(links.length).toBeGreaterThan(50);
  expect(links.filter(({ to, anchor }) => !anchors(to).includes(anchor)).map(({ link }) => link)).toEqual([]);
});
