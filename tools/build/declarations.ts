import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

const IMPORTED = /(?:from |import\()['"](\.[^'"]+)\.js['"]/g;

/** Removes the declarations that no entry needs: they describe modules which are not in the package by themselves. */
export function keepReachable(folder: string, entries: readonly string[]): void {
  const wanted = new Set<string>();
  const visit = (file: string): void => {
    if (wanted.has(file)) return;
    wanted.add(file);
    for (const [, path] of readFileSync(file, 'utf8').matchAll(IMPORTED)) visit(resolve(dirname(file), `${path}.d.ts`));
  };
  for (const entry of entries) visit(join(folder, `${entry}.d.ts`));
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    if (entry.isFile() && file.endsWith('.d.ts') && !wanted.has(file)) rmSync(file);
  }
}
