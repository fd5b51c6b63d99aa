import { mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { shortPath } from 'aisbf-check/commands';
import { parseEntry } from '../../config/with-config.js';
import { sourceOf } from '../write-reproduction.js';
import type { LabOnFilesOptions } from './lab-on-files.js';

function portableEntry(entry: string): string {
  const { node, folder } = parseEntry(entry);
  return `${node === undefined ? '' : `${node}=`}${folder.startsWith('.') ? folder : shortPath(resolve(folder), process.cwd()) || '.'}`;
}

/**
 * Writes a test that needs no file beside it, so that it can be moved.
 * @returns its path
 */
export async function writeRegressionTest(
  folder: string,
  { config, specs, recorded, engine, nodeKind }: Required<Omit<LabOnFilesOptions, 'from'>>,
): Promise<string> {
  const source = `// Written by \`aisbf-check reproduce --config\`. It fails until the files are repaired, and works anywhere in this project.
import { failuresOfSpec, labOnFiles } from 'aisbf-check/lab/reproduce';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';

const config = ${sourceOf(config.map(portableEntry))};

const specs = ${sourceOf(specs)};

const test = testWithLab(
  labOnFiles({ config, from: import.meta.dirname, specs, recorded: recorded(), engine: '${engine}', nodeKind: '${nodeKind}' }),
);

for (const { name } of specs) {
  test(name, async ({ lab }) => {
    expect(await failuresOfSpec(lab, name)).toEqual([]);
  });
}

/** \`providers\` holds the recorded responses. Any other call gets what the specs expect, from \`script\`. */
function recorded() {
  return ${sourceOf(recorded).replaceAll('\n', '\n  ')};
}
`;
  const file = join(folder, 'regression.test.ts');
  await mkdir(folder, { recursive: true });
  await writeFile(file, source);
  return file;
}
