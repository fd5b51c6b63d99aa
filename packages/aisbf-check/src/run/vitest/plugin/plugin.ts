import { join } from 'node:path';
import type { Plugin } from 'vitest/config';
import { packageFolder } from '../../../model/package-info.js';
import type { AisbfCheckOptions } from './options.js';

/** Vite uses forward slashes in paths on every system. */
const toForwardSlashes = (path: string): string => path.replaceAll('\\', '/');

/** Returns the JavaScript that Vitest runs in place of a spec file. */
function testModule(file: string): string {
  const entry = toForwardSlashes(join(packageFolder(), 'dist', 'vitest', 'spec-file-entry.js'));
  return `import { defineSpecFile } from ${JSON.stringify(entry)};\nawait defineSpecFile(${JSON.stringify(file)});\n`;
}

/**
 * A Vitest plugin that runs the spec files named in the cluster file as test files, alongside the project's own tests.
 *
 *     export default defineConfig({ plugins: [aisbfCheck({ allow: ['spends'] })] });
 */
export function aisbfCheck<Own extends string = never>(options: AisbfCheckOptions<Own> = {}): Plugin[] {
  let specFiles: ReadonlySet<string> = new Set();
  return [
    {
      name: 'aisbf-check',
      enforce: 'pre',
      async configureVitest(context) {
        // Vite loads the same configuration for a build or a dev server, which need none of this.
        const { setUpProject } = await import('./project.js');
        specFiles = await setUpProject(context, options);
      },
      // This text is valid as YAML and as JavaScript, so a YAML plugin of the project can transform it without an error.
      load: (id) => (specFiles.has(id) ? '0' : undefined),
    },
    {
      name: 'aisbf-check:spec-files',
      enforce: 'post',
      // An empty source map keeps Vitest from moving the positions of failures, which are already those of the spec file.
      transform: (_code, id) => (specFiles.has(id) ? { code: testModule(id), map: { mappings: '' } } : undefined),
    },
  ];
}
