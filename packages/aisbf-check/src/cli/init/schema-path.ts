import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../model/package-info.js';
import { displayPath } from '../../model/paths.js';

export function relativeSchemaPath(folder: string, name: 'cluster' | 'specs'): string {
  const file = `schema/${name}.schema.json`;
  // The real path of the package may hold its version, as with pnpm, so the link in node_modules is better.
  const installed = ['.', '..']
    .map((parent) => `${parent}/node_modules/aisbf-check/${file}`)
    .find((path) => existsSync(join(folder, path)));
  return installed ?? displayPath(join(packageFolder(), file), folder);
}
