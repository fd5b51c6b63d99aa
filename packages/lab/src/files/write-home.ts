import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { NodeSetup } from './node-files.js';

/** The prompt files that AISBF would copy from its Python package if they were missing. */
const PROMPTS = ['condensation_conversational.md', 'condensation_semantic.md', 'autoselect.md', 'STUDIO_SYSTEM.md'] as const;

const toJson = (value: unknown): string => JSON.stringify(value, null, 1);

/** Other files in `HOME/.aisbf` are kept, such as a SQLite database. */
export async function writeHome(home: string, setup: NodeSetup, sessionSecret: string): Promise<void> {
  const folder = path.join(home, '.aisbf');
  await mkdir(folder, { recursive: true });
  const textByFileName = {
    'aisbf.json': toJson(setup.aisbf),
    'providers.json': toJson({ providers: setup.providers }),
    'rotations.json': setup.rotationsText ?? toJson({ notifyerrors: false, rotations: setup.rotations }),
    'autoselect.json': toJson(setup.autoselects),
    'session_secret.key': setup.sessionSecret ?? sessionSecret,
    ...Object.fromEntries(PROMPTS.map((name) => [name, 'lab prompt\n'] as const)),
  };
  await Promise.all(Object.entries(textByFileName).map(([name, text]) => writeFile(path.join(folder, name), text, { mode: 0o600 })));
}
