import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';
import { path } from '../generated.mjs';

const BUNDLE = path('node_modules/.cache/imported-sources');

/**
 * Imports TypeScript modules of this repository. Bundling them takes a fraction of the time that jiti needs to compile them.
 * @param sources paths without the extension
 * @returns the exports of all of them in one object
 */
export async function importSources(sources) {
  const input = Object.fromEntries(sources.map((source, index) => [`source-${index}`, path(`${source}.ts`)]));
  const bundle = await rolldown({ input, platform: 'node', external: /^[@a-z][^:]*$/, transform: { target: 'node26' } });
  await bundle.write({ dir: BUNDLE, format: 'esm', cleanDir: true, entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' });
  await bundle.close();
  const modules = await Promise.all(Object.keys(input).map((name) => import(pathToFileURL(join(BUNDLE, `${name}.mjs`)).href)));
  return Object.assign({}, ...modules);
}
