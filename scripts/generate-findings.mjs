// Part of `scripts/generate.mjs`: writes the index of the findings from their definitions.
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { path, writeGenerated } from './generated.mjs';

const SOURCES = { catalogue: 'diagnose/findings/catalogue', definition: 'diagnose/findings/definition', words: 'report/words' };
const dir = path('node_modules/.cache/generated/findings');
const input = Object.fromEntries(Object.entries(SOURCES).map(([name, source]) => [name, path(`packages/aisbf-check/src/${source}.ts`)]));
await build({
  input,
  platform: 'node',
  tsconfig: path('tsconfig.json'),
  transform: { target: 'node20' },
  output: { dir, format: 'esm', entryFileNames: '[name].mjs', chunkFileNames: 'chunk-[name].mjs' },
});
const load = (name) => import(pathToFileURL(`${dir}/${name}.mjs`).href);
const { catalogue: entries } = await load('catalogue');
const { formsOf } = await load('definition');
const { SYMPTOM_WORDS } = await load('words');

/** Every value that a field has, as a variant may change it. */
const valuesOf = (field, { variants = {}, ...usual }) =>
  [...new Set([usual, ...Object.values(variants)].filter((one) => field in one).map((one) => one[field] ?? 'none'))].join(', ');

const row = ({ id, ...entry }) =>
  `| [${id}](../findings/${id}.md) | ${formsOf(entry.title)[0]} | ${valuesOf('layer', entry)} | ${valuesOf('fix', entry)} | ${valuesOf('severity', entry)} |`;

function section([symptom, words]) {
  const rows = entries.filter((entry) => entry.symptom === symptom).sort((a, b) => String(a.layer).localeCompare(String(b.layer)));
  return `## ${words}\n\n| finding | title | layer | fix | severity |\n|---|---|---|---|---|\n${rows.map(row).join('\n')}`;
}

const INDEX = 'docs/reference/findings.md';
const symptoms = [...Object.entries(SYMPTOM_WORDS), [null, 'None of the four symptoms']].map(([symptom, words]) => [
  symptom,
  words[0].toUpperCase() + words.slice(1),
]);
const index = `# Findings by symptom\n\n${symptoms.map(section).join('\n\n')}\n`;

writeGenerated({ [INDEX]: index });
