import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execaNode } from 'execa';
import { bundleSimulator } from './bundle.js';
import { MECHANISMS } from './mechanisms.js';
import { HELP, OPTIONS } from './options.js';

/** The simulator replaces the clock of its process, so it gets a process of its own. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  const names = MECHANISMS.map(({ name }) => name);
  const isValid =
    (values.needs ?? []).every((name) => names.includes(name)) && positionals.every((seeds) => /^\d{1,8}(-\d{1,8})?$/.test(seeds));
  if (values.help || !isValid) {
    process.stdout.write(`${HELP}\nMechanisms: ${names.join(', ')}\n`);
    return values.help ? 0 : 64;
  }
  const cache = join(root, 'packages/aisbf-check/node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, 'sim-'));
  try {
    const file = join(folder, 'gates.js');
    await bundleSimulator(root, file);
    const { exitCode = 70 } = await execaNode(file, args, { stdio: 'inherit', reject: false, nodeOptions: ['--max-semi-space-size=64'] });
    return exitCode;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
