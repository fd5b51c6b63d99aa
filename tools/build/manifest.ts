import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';

export const root = fileURLToPath(new URL('../..', import.meta.url));

const ranges = z.record(z.string(), z.string());
const manifest = z.looseObject({ name: z.string(), dependencies: ranges, peerDependencies: ranges });

export const readManifest = (folder: string) => manifest.parse(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')));
