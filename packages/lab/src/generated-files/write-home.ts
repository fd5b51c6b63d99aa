import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { withChanges } from './as-written.js';
import type { FilesOrigin, NodeSetup } from './node-files.js';

/** The prompt files that AISBF would copy from its Python package if they were missing. */
const PROMPTS = ['condensation_conversational.md', 'condensation_semantic.md', 'autoselect.md', 'STUDIO_SYSTEM.md'] as const;

const toJson = (value: unknown): string => JSON.stringify(value, null, 1);

const toFiles = ({ providers, rotations, autoselects }: FilesOrigin['summary']): FilesOrigin['written'] => ({
  providers: { providers },
  rotations: { notifyerrors: false, rotations },
  autoselects,
});

function textOf(file: keyof FilesOrigin['written'], { origin, ...setup }: NodeSetup): string {
  const current = toFiles(setup)[file];
  return toJson(origin === undefined ? current : withChanges(origin.written[file], toFiles(origin.summary)[file], current));
}

/** Other files in `HOME/.aisbf` are kept, such as a SQLite database. */
export async function writeHome(home: string, setup: NodeSetup, sessionSecret: string): Promise<void> {
  const folder = path.join(home, '.aisbf');
  await mkdir(folder, { recursive: true });
  const textByFileName = {
    'aisbf.json': toJson(setup.aisbf),
    'providers.json': textOf('providers', setup),
    'rotations.json': setup.rotationsText ?? textOf('rotations', setup),
    'autoselect.json': textOf('autoselects', setup),
    'session_secret.key': setup.sessionSecret ?? sessionSecret,
    ...Object.fromEntries(PROMPTS.map((name) => [name, 'lab prompt\n'] as const)),
  };
  await Promise.all(Object.entries(textByFileName).map(([name, text]) => writeFile(path.join(folder, name), text, { mode: 0o600 })));
}
