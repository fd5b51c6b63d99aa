import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isEqual } from 'es-toolkit';
import { RELEASES } from '../../packages/fake-aisbf/src/releases.js';
import { generateModels } from '../../packages/lab/src/team-files/aisbf-config/release-loader.js';

/** Writes a JSON Schema for each release whose models differ from those of the release before it. */
export function main(_args: readonly string[], root: string): number {
  const folder = join(root, 'releases', 'config-schemas');
  const generated = RELEASES.filter(({ supported }) => supported).map(({ release }) => ({ release, $defs: generateModels(release) }));
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  for (const [index, { release, $defs }] of generated.entries()) {
    if (!isEqual($defs, generated[index - 1]?.$defs)) writeFileSync(join(folder, `${release}.json`), `${JSON.stringify({ $defs })}\n`);
  }
  return 0;
}
