import { fileURLToPath } from 'node:url';
import { createJiti } from 'jiti';
import { generate } from '../../scripts/generate.mjs';

generate();
const { main } = await createJiti(import.meta.url).import('./cli.ts');
process.exitCode = await main(process.argv.slice(2), fileURLToPath(new URL('../..', import.meta.url)));
