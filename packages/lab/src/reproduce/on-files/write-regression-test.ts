import { mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { shortPath } from 'aisbf-check/commands';
import { parseEntry } from '../../config/with-config.js';
import type { EngineName } from '../../lab-options.js';
import { testEngine } from '../test-engine.js';
import { writeTest } from '../test-file.js';
import { sourceOf } from '../write-reproduction.js';
import type { LabOnFilesOptions, RecordedCluster } from './lab-on-files.js';

function portableEntry(entry: string): string {
  const { node, folder } = parseEntry(entry);
  return `${node === undefined ? '' : `${node}=`}${folder.startsWith('.') ? folder : shortPath(resolve(folder), process.cwd()) || '.'}`;
}

const DATA_FILE = 'regression.json';

interface RegressionTest extends Pick<LabOnFilesOptions, 'config' | 'nodeKind'> {
  readonly engine: EngineName | undefined;
  readonly recorded: RecordedCluster;
}

const renderTest = (name: unknown): string => `
test(${sourceOf(name)}, async ({ lab }) => {
  const { status, report } = await runSpec(lab, ${sourceOf(name)});
  expect(status, report).toBe('passed');
  // The report of a pass says what the lab assumed.
  console.info(report);
});
`;

/** Writes the test and its data, and returns the path of the test. */
export async function writeRegressionTest(folder: string, { config, recorded, engine, nodeKind }: RegressionTest): Promise<string> {
  const { needs, imports, option } = testEngine({ engine, nodeKind });
  const source = `// Written by \`aisbf-check reproduce --config\`. It runs the specs of ${DATA_FILE} on your AISBF files as they are now.
${needs}
import { ${['labOnFiles', ...imports, 'runSpec'].join(', ')} } from 'aisbf-check/lab/reproduce';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';
import recorded from './${DATA_FILE}' with { type: 'json' };

const test = testWithLab(
  labOnFiles({
    config: [${config.map(portableEntry).map(sourceOf).join(', ')}],
    from: import.meta.dirname,
    recorded,
    ${option},${nodeKind === undefined ? '' : `\n    nodeKind: '${nodeKind}',`}
  }),
);
${(recorded.spec.specs ?? []).map(({ name }) => renderTest(name)).join('')}`;
  const file = join(folder, 'regression.test.ts');
  await mkdir(folder, { recursive: true });
  await writeTest(file, source);
  await writeFile(join(folder, DATA_FILE), `${JSON.stringify(recorded, null, 2)}\n`);
  return file;
}
