import { join } from 'node:path';
import type { Plugin } from 'vitest/config';
import { packageFolder } from '../../model/package-info.js';
import { vitePath } from '../vite-path.js';
import { assertCurrentVitest } from '../vitest-version.js';
import type { AisbfCheckOptions } from './options.js';

/** Vite puts this before the absolute path of a file outside the root. A path of Windows begins with its drive, and gets a slash too. */
const OUTSIDE_ROOT = /^\/@fs(\/(?=[A-Z]:))?/;

/** Stands in for the content of a spec file until `transform` replaces it. It is valid as YAML and as JavaScript, so a YAML plugin accepts it too. */
const PLACEHOLDER_SOURCE = '0';

const builtFile = (name: string): string => vitePath(join(packageFolder(), 'dist', 'vitest', name));

function testModule(file: string): string {
  const entry = builtFile('spec-file-entry.js');
  return `import { defineSpecFile } from ${JSON.stringify(entry)};\nawait defineSpecFile(${JSON.stringify(file)});\n`;
}

/**
 * A Vitest plugin that runs the cluster file and the spec files that it names as test files, alongside the project's own tests.
 * `Own` is the union of the ids of your custom checks.
 *
 * @example
 * // vitest.config.ts
 * import { aisbfCheck } from 'aisbf-check/vitest';
 *
 * export default { plugins: [aisbfCheck({ allow: ['spends'] })] };
 */
export function aisbfCheck<Own extends string = never>(options: AisbfCheckOptions<Own> = {}): Plugin[] {
  // Several projects may share one instance of a plugin.
  const projects: { readonly root: string; readonly files: ReadonlySet<string> }[] = [];
  const isSpecFile = (id: string): boolean => projects.some(({ files }) => files.has(id));
  return [
    {
      name: 'aisbf-check',
      enforce: 'pre',
      config: () => ({ test: { globalSetup: [builtFile('global-setup-entry.js')] } }),
      async configureVitest(context) {
        assertCurrentVitest();
        // The import is lazy, because Vite also loads this configuration for a build or a dev server.
        const { setUpProject } = await import('./project.js');
        projects.push({ root: context.project.config.root, files: await setUpProject(context, options) });
      },
      // Vite would replace a path with a symbolic link by the real one, under which neither we nor Vitest know the file.
      resolveId: (url) => [url.replace(OUTSIDE_ROOT, ''), ...projects.map(({ root }) => `${root}${url}`)].find(isSpecFile),
      load: (id) => (isSpecFile(id) ? PLACEHOLDER_SOURCE : undefined),
    },
    {
      name: 'aisbf-check:spec-files',
      enforce: 'post',
      // An empty source map keeps Vitest from moving the positions of failures, which are already those of the spec file.
      transform: (_code, id) => (isSpecFile(id) ? { code: testModule(id), map: { mappings: '' } } : undefined),
    },
  ];
}

// A function has a name, so Vite and TypeScript take `plugins: [aisbfCheck]` for a plugin that does nothing.
Object.assign(aisbfCheck, {
  configureVitest() {
    throw new Error('Failed to set up aisbfCheck: it is not called. Please write plugins: [aisbfCheck()].');
  },
});
