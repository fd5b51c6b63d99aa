/** Runs the loader of an installed release, with `docker/aisbf/load_config.py`. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { z } from 'zod';
import type { Installation } from '../../components/nodes/released/installation.js';
import { pathInDockerFolder } from '../../processes/package-files.js';
import { LabNotStarted } from '../../support/errors.js';
import { FILE_NAMES, type FileName } from './loader-rules.js';
import { parseModels, type ReleaseModels } from './release-models.js';

const TIMEOUT_MS = 120_000;

const rejectionSchema = z.object({ file: z.enum(FILE_NAMES), message: z.string() }).nullable();

function runLoader({ release, python, folder }: Installation, action: 'judge' | 'schema', input = ''): string {
  const words = ['-I', '-B', pathInDockerFolder('aisbf', 'load_config.py'), join(folder, 'aisbf', 'config.py'), action];
  try {
    return execFileSync(python, words, {
      input,
      stdio: 'pipe',
      encoding: 'utf8',
      maxBuffer: Number.POSITIVE_INFINITY,
      timeout: TIMEOUT_MS,
    });
  } catch (cause) {
    const message = `Failed to run the loader of AISBF ${release}: its Python ended with an error. Please install the release again.`;
    throw new LabNotStarted(message, { cause });
  }
}

/** Returns the first error of the release's loader, or null if it loads the files. */
export const rejectionBy = (aisbf: Installation, texts: Readonly<Partial<Record<FileName, string>>>): z.infer<typeof rejectionSchema> =>
  rejectionSchema.parse(JSON.parse(runLoader(aisbf, 'judge', JSON.stringify(texts))));

export const generateModels = (aisbf: Installation): ReleaseModels => parseModels(runLoader(aisbf, 'schema'));
