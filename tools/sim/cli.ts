import { parseArgs } from 'node:util';
import { execaNode } from 'execa';
import { bundleSimulator, NODE_OPTIONS } from './bundle.js';
import { MECHANISMS } from './mechanisms.js';
import { HELP, isSeedRange, OPTIONS, RELEASE_NAMES } from './options.js';

/** The simulator replaces the clock of its process, so it gets a process of its own. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  const names = MECHANISMS.map(({ name }) => name);
  const hasKnownNames = (values.needs ?? []).every((name) => names.includes(name)) && RELEASE_NAMES.includes(values.release);
  const isValid = hasKnownNames && positionals.every(isSeedRange);
  if (values.help || !isValid) {
    process.stdout.write(`${HELP}\nMechanisms: ${names.join(', ')}\nReleases: ${RELEASE_NAMES.join(', ')}\n`);
    return values.help ? 0 : 64;
  }
  using bundle = await bundleSimulator(root, 'gates.ts', values.checkout);
  const { exitCode = 70 } = await execaNode(bundle.file, args, { stdio: 'inherit', reject: false, nodeOptions: NODE_OPTIONS });
  return exitCode;
}
