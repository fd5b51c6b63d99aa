// Part of `scripts/generate.mjs`: writes what each fault leads to, by its records in the corpus. `reproduce` first tries the faults whose traces are
// like those of a record.
import { readdirSync, readFileSync } from 'node:fs';
import { groupBy, uniq } from 'es-toolkit';
import { parse } from 'yaml';
import { path, writeGenerated } from './generated.mjs';

const idOf = (line) => line.split(',')[0];

const labFaults = readFileSync(path('packages/lab/src/faults/fault-id.ts'), 'utf8');

const records = readdirSync(path('fixtures/corpus'))
  // The current pack is left out, so that recording it again does not change the product.
  .filter((file) => /^[^.]+\.yaml$/.test(file) && file !== 'current.yaml')
  .flatMap((file) => Object.values(parse(readFileSync(path(`fixtures/corpus/${file}`), 'utf8'))))
  // The cause of many records is no fault of the lab, so nothing would look their traces up.
  .filter(({ faults }) => faults?.length === 1 && labFaults.includes(`'${idOf(faults[0])}'`));

const rows = Object.entries(groupBy(records, ({ faults }) => idOf(faults[0]))).map(([fault, own]) => {
  // The first line is the exit code.
  const findings = uniq(own.flatMap(({ says }) => says.slice(1).map(idOf)));
  const failures = uniq(own.flatMap(({ fails }) => fails?.split(', ') ?? []));
  return `  ${JSON.stringify(fault)}: ${JSON.stringify({ findings, failures })},`;
});

writeGenerated({
  'packages/lab/src/uses/reproduce/fault-traces.ts': `// Written by \`scripts/generate.mjs\` from fixtures/corpus.

/** By fault: the ids of its findings, and \`CHECK CODE\` of its failing test cases. */
export const faultTraces: Readonly<Record<string, Readonly<Record<'findings' | 'failures', readonly string[]>>>> = {
${rows.join('\n')}
};
`,
});
