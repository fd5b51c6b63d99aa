import { existsSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import type { LabOptions } from '../model/lab-options.js';
import { LabUsageError } from '../support/errors.js';
import { omitUndefined } from '../support/omit-undefined.js';
import { LAB_FILE, labFrom } from '../uses/reproduce/lab-file.js';
import { DATA_FILE, labOnFiles, readRecordedCluster } from '../uses/reproduce/on-files/lab-on-files.js';
import { readSpecs } from '../uses/reproduce/on-files/read-specs.js';
import { SPEC_FILE } from '../uses/reproduce/on-files/spec-file.js';

interface RelatedOptions extends Pick<LabOptions, 'nodeKind' | 'python'> {
  readonly config?: readonly string[];
}

/**
 * Plans the lab of `--from`. `reproduce` may have written into one folder both with and without `--config`, so that option decides.
 * @throws {LabUsageError} if the path has no such lab
 */
export async function planLabFrom(path: string, { config, nodeKind = 'fake', python }: RelatedOptions): Promise<LabOptions> {
  const has = (file: string): boolean => existsSync(join(path, file));
  if (config === undefined) {
    if (has(LAB_FILE) || !has(DATA_FILE)) return labFrom(path);
    throw new LabUsageError(`Failed to start the lab of ${path}: it runs your AISBF files. Please add --config DIR.`);
  }
  if (!has(DATA_FILE)) {
    throw new LabUsageError(
      `Failed to start the lab of ${path}: --config needs a folder that reproduce --config wrote. Please name such a folder, or omit --config.`,
    );
  }
  const specs = has(SPEC_FILE) && { specs: readSpecs(path, SPEC_FILE) };
  const recorded = readRecordedCluster(join(path, DATA_FILE));
  return labOnFiles({ config, from: process.cwd(), recorded, nodeKind, ...omitUndefined({ python }), ...specs });
}
