import { chmod, mkdir, mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { npmEnv } from '../../support/tarballs.js';

const NOBODY = 65534;
const NETWORK_VARIABLE = /^(?:(?:https?|no)_proxy|ssl_cert_(?:file|dir))$/i;

export interface OrdinaryUser extends AsyncDisposable {
  readonly home: string;
  /** The Node.js program that comes first in the user's PATH. */
  readonly node: string;
  /** Makes the user the owner of what the test wrote. */
  own(path: string): Promise<void>;
  shell(script: string, cwd: string): Promise<{ readonly exitCode: number | undefined; readonly output: string }>;
  /** Asserts that a script exits with 0, and returns its output. */
  succeed(script: string, cwd: string): Promise<string>;
}

interface Machine {
  /** The start of the home folder's name. */
  readonly name?: string;
  /** The user's Node.js program, which must be readable for everybody. */
  readonly node: string;
  /** Files that the user must not be able to use. */
  readonly hidden?: readonly string[];
}

const isRoot = process.getuid?.() === 0;

/** Returns the words that start a command as the user. A mount namespace puts /dev/null in the place of each hidden file. */
function asUser(hidden: readonly string[]): readonly string[] {
  const dropRoot = isRoot ? ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : ['env'];
  if (hidden.length === 0) return dropRoot;
  const hide = 'while [ "$1" != -- ]; do mount --bind /dev/null "$1"; shift; done; shift; exec "$@"';
  return [
    'unshare',
    '--mount',
    ...(isRoot ? [] : ['--map-current-user', '--keep-caps']),
    'sh',
    '-ec',
    hide,
    'sh',
    ...hidden,
    '--',
    ...dropRoot,
  ];
}

/** Returns a user who is not root, with an empty home folder and these variables. */
export async function anOrdinaryUser(
  variables: Readonly<Record<string, string>>,
  { name = 'aisbf-check-user', node, hidden = [] }: Machine,
): Promise<OrdinaryUser> {
  const home = await realpath(await mkdtemp(join(tmpdir(), `${name}-`)));
  const bin = join(home, 'bin');
  await chmod(home, 0o755);
  await mkdir(bin);
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([variable]) => NETWORK_VARIABLE.test(variable))),
    ...npmEnv(),
    ...variables,
    HOME: home,
    PATH: [bin, dirname(node), '/usr/local/bin', '/usr/bin', '/bin'].join(delimiter),
    NO_COLOR: '1',
    npm_config_registry: (await execa('npm', ['config', 'get', 'registry'])).stdout,
    npm_config_prefix: home,
    npm_config_audit: 'false',
  };
  const own = async (path: string) => {
    if (isRoot) await execa('chown', ['-R', `${NOBODY}:${NOBODY}`, path]);
  };
  await own(home);
  const shell: OrdinaryUser['shell'] = async (script, cwd) => {
    const [program = '', ...args] = [...asUser(hidden), 'sh', '-ec', script];
    const { exitCode, all } = await execa(program, args, { cwd, env, extendEnv: false, stdin: 'ignore', all: true, reject: false });
    return { exitCode, output: all };
  };
  return {
    home,
    node,
    own,
    shell,
    async succeed(script, cwd) {
      const { exitCode, output } = await shell(script, cwd);
      expect(exitCode, output).toBe(0);
      return output;
    },
    [Symbol.asyncDispose]: () => rm(home, { recursive: true, force: true }),
  };
}
