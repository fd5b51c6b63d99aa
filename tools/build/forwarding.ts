import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * The subpaths of aisbf-check that re-export another of our packages. An install from git keeps those packages inside aisbf-check, where
 * a project cannot import them by name.
 */
const FORWARDED = {
  lab: 'aisbf-check-lab',
  'lab/faults': 'aisbf-check-lab/faults',
  'lab/reproduce': 'aisbf-check-lab/reproduce',
  'lab/scenarios': 'aisbf-check-lab/scenarios',
  'lab/vitest': 'aisbf-check-lab/vitest',
  fake: 'fake-aisbf',
  'fake/msw': 'fake-aisbf/msw',
};

/** Writes the module and the declarations of each forwarded subpath into `dist`. */
export function writeForwardingModules(dist: string): void {
  for (const [subpath, target] of Object.entries(FORWARDED)) {
    const file = join(dist, subpath);
    mkdirSync(dirname(file), { recursive: true });
    for (const extension of ['.js', '.d.ts']) writeFileSync(file + extension, `export * from '${target}';\n`);
  }
}
