// Part of `scripts/generate.mjs`: lists the faults that have a file in packages/lab/src/faults/catalogue, in the order of docs/reference/faults.md.
import { readdirSync, readFileSync } from 'node:fs';
import { path, writeGenerated } from './generated.mjs';

const FOLDER = 'packages/lab/src/faults';
const PAGE = 'docs/reference/faults.md';

const documented = [...readFileSync(path(PAGE), 'utf8').matchAll(/^\| `([a-z0-9-]+)[:`]/gm)].map(([, id]) => id);

/** The fault of `ID.ts` is its export with the same name in camel case. */
function faultsIn(file) {
  const id = file.slice(0, -'.ts'.length);
  const name = id.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
  if (documented.includes(id)) return [{ id, name }];
  if (!/^export const \w+ = defineFault\b/m.test(readFileSync(path(`${FOLDER}/catalogue/${file}`), 'utf8'))) return [];
  throw new Error(`Failed to list the fault in ${FOLDER}/catalogue/${file}: ${PAGE} has no row for ${id}. Please add one.`);
}

const faults = readdirSync(path(`${FOLDER}/catalogue`))
  .filter((file) => file.endsWith('.ts'))
  .flatMap(faultsIn)
  .sort((a, b) => documented.indexOf(a.id) - documented.indexOf(b.id));

writeGenerated({
  [`${FOLDER}/fault-list.ts`]: `// Written by \`scripts/generate.mjs\` from the files of the catalogue.
${faults.map(({ id, name }) => `import { ${name} } from './catalogue/${id}.js';`).join('\n')}

export const faultList = [${faults.map(({ name }) => name).join(', ')}];
`,
  [`${FOLDER}/fault-id.ts`]: `/** The id of a fault in ${PAGE}. */
export type FaultId = ${[...new Set(documented)].map((id) => `'${id}'`).join(' | ')};
`,
});
