import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { shortPath } from 'aisbf-check/commands';
import { omit } from 'es-toolkit';
import type { EngineName } from '../../../model/lab-options.js';
import { parseEntry } from '../../../team-files/aisbf-config/with-config.js';
import { installedVersion } from '../lab-file.js';
import { writeNewFile } from '../output-folder.js';
import { testEngine } from '../test-engine.js';
import { writeTest } from '../test-file.js';
import { sourceOf } from '../write-reproduction.js';
import { DATA_FILE, type LabOnFilesOptions, type RecordedCluster } from './lab-on-files.js';
import type { TestedFinding } from './run-checks.js';
import { SPEC_FILE, specFiles } from './spec-file.js';
import { vagueErrors } from './vague-errors.js';
import { visibleEditLines } from './visible-edits.js';

function portableEntry(entry: string): string {
  const { node, folder } = parseEntry(entry);
  return `${node === undefined ? '' : `${node}=`}${folder.startsWith('.') ? folder : shortPath(resolve(folder), process.cwd()) || '.'}`;
}

interface RegressionTest extends Pick<LabOnFilesOptions, 'config' | 'nodeKind' | 'python'> {
  readonly engine: EngineName | undefined;
  readonly recorded: RecordedCluster;
  readonly edits: readonly string[];
}

const VAGUE_ERROR_WARNING = `
// Warning: a recorded error does not say which setting is wrong, so any change of that request turns its test green.`;

const SPEC_TESTS = `
for (const name of tested) {
  test(name, async ({ lab }) => {
    const { status, report } = await runSpec(lab, name);
    expect(status, report).toBe('passed');
    // The report of a pass says what the lab assumed.
    console.info(report);
  });
}
`;

const renderCheckTest = ([fingerprint, { title }]: readonly [string, TestedFinding]): string => `
test(${sourceOf(`repaired: ${title}`)}, async ({ lab }) => {
  const { status, report } = await runChecksOf(lab, recorded.findings[${sourceOf(fingerprint)}]);
  expect(status, report).toBe('passed');
});
`;

function renderTest({ config, recorded, engine, nodeKind, python, edits }: RegressionTest): string {
  const { needs, imports, option } = testEngine({ engine, nodeKind, python });
  const specNames = (recorded.spec.specs ?? []).map(({ name }) => name);
  const checkTests = Object.entries(recorded.findings ?? {}).map(renderCheckTest);
  const ifSpecs = (...texts: readonly string[]) => (specNames.length > 0 ? texts : []);
  const ifChecks = (text: string) => (checkTests.length > 0 ? [text] : []);
  const subjects = [...ifSpecs(`the specs of ${SPEC_FILE}`), ...ifChecks('the checks that failed')].join(' and ');
  const names = ['labOnFiles', ...imports, ...ifSpecs('readSpecs', 'runSpec'), ...ifChecks('runChecksOf')].toSorted();
  const options = [
    `config: [${config.map(portableEntry).map(sourceOf).join(', ')}]`,
    'from: import.meta.dirname',
    ...ifSpecs(`specs: readSpecs(import.meta.dirname, '${SPEC_FILE}', tested)`),
    'recorded',
    option,
    ...(nodeKind === undefined ? [] : [`nodeKind: '${nodeKind}'`]),
  ];
  // A name in these lines comes from the record, and must not end the comment.
  const scope = visibleEditLines(edits).map((line) => `\n// ${line.replaceAll(/\s/g, ' ')}`);
  return `// Written by \`aisbf-check reproduce --config\`. It runs ${subjects} on your AISBF files as they are now.
${needs}${scope.join('')}${vagueErrors(recorded.providers).length > 0 ? VAGUE_ERROR_WARNING : ''}
import { ${names.join(', ')} } from 'aisbf-check/lab/reproduce';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';
import recorded from './${DATA_FILE}' with { type: 'json' };
${ifSpecs(`\nconst tested = ${sourceOf(specNames)};\n`).join('')}
const test = testWithLab(
  labOnFiles({
${options.map((line) => `    ${line},`).join('\n')}
  }),
);
${[...ifSpecs(SPEC_TESTS), ...checkTests].join('')}`;
}

/** Writes the test, its specs and its data, and returns the path of the test. */
export async function writeRegressionTest(folder: string, test: RegressionTest): Promise<string> {
  const { recorded } = test;
  const { specs = [] } = recorded.spec;
  const file = join(folder, 'regression.test.ts');
  await mkdir(folder, { recursive: true });
  await writeTest(file, renderTest(test));
  for (const [name, text] of specs.length === 0 ? [] : specFiles(specs)) await writeNewFile(join(folder, name), text);
  const data = { toolVersion: installedVersion(), ...recorded, spec: omit(recorded.spec, ['specs']) };
  await writeNewFile(join(folder, DATA_FILE), `${JSON.stringify(data, null, 2)}\n`);
  return file;
}
