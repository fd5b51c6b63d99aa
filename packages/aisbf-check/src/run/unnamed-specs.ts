import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SPEC_FOLDERS } from '../model/spec.js';

export async function warnOfUnnamedSpecs(clusterFile: string, cwd: string, warn: (text: string) => void): Promise<void> {
  // A run without such a folder does not load the search.
  if (!SPEC_FOLDERS.some((name) => existsSync(join(dirname(clusterFile), name)))) return;
  const { unnamedSpecsWarning } = await import('../specs/file/unnamed-files.js');
  const warning = await unnamedSpecsWarning(clusterFile, cwd);
  if (warning !== undefined) warn(warning);
}
