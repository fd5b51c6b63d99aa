import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { editsForVersion } from './places.js';

/** Runs `npm run update -- version NUMBER`, and returns its exit code. */
export function main([version = '']: readonly string[], root: string): number {
  if (!/^\d+\.\d+\.\d+$/.test(version)) {
    process.stderr.write(`Failed to set the version: "${version}" is not a plain version. Please give one such as 1.2.3.\n`);
    return 64;
  }
  for (const [file, text] of editsForVersion(version, root)) {
    writeFileSync(join(root, file), text);
    process.stdout.write(`${file}\n`);
  }
  return 0;
}
