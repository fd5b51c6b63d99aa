import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { writeSurface } from '../../tests/package/compatibility/surface/write-surface.js';

/** Replaces the newest stored surface by that of this commit. `npm run update -- surface` first tests that this commit contains it. */
export async function main(_args: readonly string[], root: string): Promise<number> {
  const released = join(root, 'fixtures/released');
  const { stdout: commit } = await execa('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: root });
  const predecessor = readdirSync(released).find((name) => existsSync(join(released, name, 'surface')));
  if (predecessor === undefined || predecessor === commit) {
    process.stderr.write(`Failed to store the surface of ${commit}: it has no predecessor. Please restore fixtures/released from git.\n`);
    return 1;
  }
  await writeSurface(root, join(released, commit, 'surface'), join(released, predecessor, 'surface'));
  for (const name of ['surface', 'meant.yaml']) rmSync(join(released, predecessor, name), { recursive: true, force: true });
  process.stdout.write(`The surface of ${commit} replaces that of ${predecessor} in fixtures/released.\n`);
  return 0;
}
