import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { mysqlClientOptions, playbookVariables } from '../../../packages/lab/src/commands/playbook-variables.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { ShownCommand } from './shown-commands.js';

const tool = fileURLToPath(new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));

/** These scripts stand in for the installed package, for npx and for a mail program. */
const SHIMS = {
  'aisbf-check': `#!/bin/sh\nexec "${process.execPath}" "${tool}" "$@"\n`,
  npx: '#!/bin/sh\n[ "$1" = --no-install ] && shift\nexec "$@"\n',
  mail: '#!/bin/sh\ncat > mail.txt\n',
} as const;

type Environment = Readonly<Record<string, string>>;

/** Returns the environment that `aisbf-check lab -- COMMAND` sets, and writes the cluster file and the MySQL client's password file. */
async function prepareLabEnvironment(lab: Lab, folder: string): Promise<Environment> {
  await writeFile(join(folder, 'aisbf-check.yaml'), lab.clusterFile);
  await writeFile(join(folder, '.my.cnf'), mysqlClientOptions(lab), { mode: 0o600 });
  return { ...lab.env, ...playbookVariables(lab) };
}

async function runAll(commands: readonly ShownCommand[], folder: string, extraEnv: Environment): Promise<readonly string[]> {
  const env = { ...extraEnv, HOME: folder, PATH: `${folder}:${process.env['PATH']}` };
  const printed: string[] = [];
  for (const { script } of commands) {
    const { stdout } = await execa('sh', ['-c', script], { cwd: folder, env, reject: false, timeout: 240_000 });
    printed.push(stdout);
  }
  return printed;
}

/** Runs commands that share a lab, in order, and returns the stdout of each. */
export async function runShown(commands: readonly ShownCommand[]): Promise<readonly string[]> {
  const [first] = commands;
  if (first === undefined) return [];
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-docs-'));
  try {
    for (const [name, text] of Object.entries(SHIMS)) {
      await writeFile(join(folder, name), text, { mode: 0o755 });
    }
    if (!first.inLab) return await runAll(commands, folder, {});
    await using lab = await startLab({ nodes: 3, engine: 'native', contract: first.contract, faults: first.faults });
    return await runAll(commands, folder, await prepareLabEnvironment(lab, folder));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
