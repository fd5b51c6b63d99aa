// Writes the sources and pages that git does not keep. Build, check, corpus and Vitest run it first.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { path, writeGenerated } from './generated.mjs';

const CORE = 'packages/aisbf-check/src';

/** Each script with the files and folders that it reads and writes. It runs when one of them has changed. */
const GENERATORS = {
  'generate-check-index': [`${CORE}/checks`, `${CORE}/vitest/check-names.ts`, 'docs/reference/checks.md'],
  'generate-fault-list': ['docs/reference/faults.md', 'packages/lab/src/faults'],
  'generate-fault-traces': ['fixtures/corpus', 'docs/reference/faults.md', 'packages/lab/src/uses/reproduce/fault-traces.ts'],
};

function stateOf(name) {
  const stat = statSync(path(name), { throwIfNoEntry: false });
  return stat?.isDirectory() ? readdirSync(path(name)).flatMap((file) => stateOf(`${name}/${file}`)) : [`${name} ${stat?.mtimeMs}`];
}

export function generate() {
  for (const [name, files] of Object.entries(GENERATORS)) {
    const script = `scripts/${name}.mjs`;
    const stamp = `node_modules/.cache/generated/${name}`;
    const state = () =>
      createHash('sha256')
        .update([script, ...files].flatMap(stateOf).join('\n'))
        .digest('hex');
    if (existsSync(path(stamp)) && readFileSync(path(stamp), 'utf8') === state()) continue;
    const { status } = spawnSync(process.execPath, [path(script)], { stdio: ['ignore', 2, 2] });
    if (status !== 0) throw new Error(`Failed to generate files: ${script} ended with an error, see above. Please correct what it names.`);
    writeGenerated({ [stamp]: state() });
  }
}

/** The name that Vitest calls. */
export const setup = () => generate();

if (process.argv[1] === fileURLToPath(import.meta.url)) generate();
