import { chmod, copyFile, mkdir, mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { npmEnv } from '../../support/tarballs.js';

const NOBODY = 65534;
const NODE_24 = join(import.meta.dirname, '../../../tools/test-deps/node_modules/.bin/node');
const NETWORK_VARIABLE = /^(?:(?:https?|no)_proxy|ssl_cert_(?:file|dir))$/i;

export interface OrdinaryUser extends AsyncDisposable {
  readonly home: string;
  /** The Node.js program that comes first in the user's PATH. */
  readonly node: string;
  /** Makes the user the owner of what the test wrote. */
  own(path: string): Promise<void>;
  shell(script: string, cwd: string): Promise<{ readonly exitCode: number | undefined; readonly output: string }>;
}

/** Returns a user who is not root, with an empty home folder and these variables. */
export async function anOrdinaryUser(variables: Readonly<Record<string, string>>): Promise<OrdinaryUser> {
  const isRoot = process.getuid?.() === 0;
  const home = await realpath(await mkdtemp(join(tmpdir(), 'aisbf-check-user-')));
  const bin = join(home, 'bin');
  await chmod(home, 0o755);
  await mkdir(bin);
  const node = process.env['AISBF_CHECK_USER_NODE'];
  // The user may not be able to read the repository.
  if (node === undefined) await copyFile(NODE_24, join(bin, 'node'));
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => NETWORK_VARIABLE.test(name))),
    ...npmEnv(),
    ...variables,
    HOME: home,
    PATH: [bin, dirname(node ?? process.execPath), '/usr/local/bin', '/usr/bin', '/bin'].join(delimiter),
    NO_COLOR: '1',
    npm_config_registry: (await execa('npm', ['config', 'get', 'registry'])).stdout,
    npm_config_prefix: home,
    npm_config_audit: 'false',
  };
  const own = async (path: string) => {
    if (isRoot) await execa('chown', ['-R', `${NOBODY}:${NOBODY}`, path]);
  };
  await own(home);
  return {
    home,
    node: node ?? join(bin, 'node'),
    own,
    async shell(script, cwd) {
      const ids = isRoot ? { uid: NOBODY, gid: NOBODY } : {};
      const { exitCode, all } = await execa('sh', ['-ec', script], {
        ...ids,
        cwd,
        env,
        extendEnv: false,
        stdin: 'ignore',
        all: true,
        reject: false,
      });
      return { exitCode, output: all };
    },
    [Symbol.asyncDispose]: () => rm(home, { recursive: true, force: true }),
  };
}
