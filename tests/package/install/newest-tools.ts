import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { install } from '../../support/tarballs.js';

const NODE_PACKAGE = `node-${process.platform === 'darwin' && process.arch === 'arm64' ? 'bin-' : ''}${process.platform}-${process.arch}`;

export interface NewestTools extends AsyncDisposable {
  /** The Node.js program. `npm` and `npx` are in the same folder. */
  readonly node: string;
  /** Runs the script behind `npm run pack` with these tools. */
  pack(destination: string): Promise<unknown>;
}

/** Installs the newest Node.js and npm where every user can run them. */
export async function installNewestTools(): Promise<NewestTools> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-tools-'));
  await chmod(folder, 0o755);
  await install(folder, '--prefix', folder, '--prefer-offline=false', '--prefer-online', `${NODE_PACKAGE}@latest`, 'npm@latest');
  const node = join(folder, 'node_modules/.bin/node');
  const env = { npm_execpath: join(folder, 'node_modules/npm/bin/npm-cli.js') };
  return {
    node,
    pack: (destination) => execa(node, [join(import.meta.dirname, '../../../scripts/pack.mjs'), '--as-built', destination], { env }),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
}
