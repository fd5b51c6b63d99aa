import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isEqual } from 'es-toolkit';
import { RELEASES } from '../../packages/fake-aisbf/src/releases.js';
import { findInstallation } from '../../packages/lab/src/components/nodes/released/installation.js';
import { generateModels } from '../../packages/lab/src/team-files/aisbf-config/release-loader.js';

/**
 * Writes a JSON Schema for each release whose models differ from those of the release before it.
 * A release that the lab cannot install keeps its file, unless `AISBF_CHECK_PYTHON` has that release.
 */
export function main(_args: readonly string[], root: string): number {
  const generated = RELEASES.flatMap(({ release, supported }) => {
    const installation = findInstallation(release, process.env['AISBF_CHECK_PYTHON']);
    if (typeof installation === 'object') return [{ release, $defs: generateModels(installation) }];
    if (supported) throw new Error(`Failed to read the models of a release: ${installation}.`);
    return [];
  });
  for (const [index, { release, $defs }] of generated.entries()) {
    const file = join(root, 'releases', 'config-schemas', `${release}.json`);
    if (isEqual($defs, generated[index - 1]?.$defs)) rmSync(file, { force: true });
    else writeFileSync(file, `${JSON.stringify({ $defs })}\n`);
  }
  return 0;
}
