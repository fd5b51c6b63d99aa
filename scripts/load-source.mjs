import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { generate } from './generate.mjs';

/** Loads a TypeScript source and all that it imports in one piece: no build is needed, and times are those of what a build makes. */
export async function loadSource(path) {
  generate();
  const url = new URL(`../${path}`, import.meta.url);
  // The bundle is imported from a data: URL, which createRequire rejects.
  const transform = { define: { 'import.meta.url': JSON.stringify(url.href) } };
  const bundle = await rolldown({ input: fileURLToPath(url), platform: 'node', transform });
  const { output } = await bundle.generate({ format: 'esm' });
  await bundle.close();
  return import(`data:text/javascript,${encodeURIComponent(output[0].code)}`);
}
