import { existsSync, readFileSync } from 'node:fs';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { uniq } from 'es-toolkit';
import { execa, execaSync } from 'execa';
import { expect } from 'vitest';

const root = join(import.meta.dirname, '../../..');

/** An import of one of our packages that users copy, or that a command writes for them. */
interface DocumentedImport {
  /** The text between the braces. */
  readonly names: string;
  readonly specifier: string;
}

const IMPORT = /import (?:type )?\{([\w\s,]+)\} from ['"]((?:aisbf-check|fake-aisbf)[\w/-]*)['"]/g;
const INSTALLED_PATH = /node_modules\/(?:aisbf-check|fake-aisbf)[\w/.-]*\w/g;
/** Matches the imports at the top of a source file. Any later import is in the text of a file that the source generates. */
const OWN_IMPORTS = /^(?:\s*(?:import [^;]*;|\/\/.*|\/\*[\s\S]*?\*\/))*/;

const trackedTexts = (...patterns: readonly string[]): readonly string[] =>
  execaSync('git', ['ls-files', '--', ...patterns], { cwd: root, lines: true }).stdout.map((file) =>
    readFileSync(join(root, file), 'utf8'),
  );

const pages = trackedTexts('README.md', 'docs', 'examples', 'packages/*/README.md', ':!docs/internals', ':!docs/images');
const generators = trackedTexts('packages/*/src/*.ts', ':!packages/*.test.ts').map((source) => source.replace(OWN_IMPORTS, ''));

export const documentedImports: readonly DocumentedImport[] = [...pages, ...generators].flatMap((text) =>
  [...text.matchAll(IMPORT)].map(([, names = '', specifier = '']) => ({ names, specifier })),
);

/** Links packages that users install themselves, which is faster than installing them. */
async function linkMissing(project: string, packages: readonly string[]): Promise<void> {
  for (const name of packages) {
    const link = join(project, 'node_modules', name);
    if (existsSync(link)) continue;
    await mkdir(dirname(link), { recursive: true });
    await symlink(join(root, 'node_modules', name), link);
  }
}

/** Asserts that every documented import compiles and loads in a project with Vitest, and that every documented path exists there. */
export async function expectDocumentedImportsToResolve(project: string): Promise<void> {
  const paths = uniq(pages.flatMap((text) => text.match(INSTALLED_PATH) ?? []));
  expect(paths.filter((path) => !existsSync(join(project, path)))).toEqual([]);

  await linkMissing(project, ['msw', '@types/node']);
  const folder = join(project, 'documented');
  await mkdir(folder);
  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  // Each import gets a module of its own, because several pages import the same name.
  for (const [index, { names, specifier }] of documentedImports.entries())
    await write(`${index}.mts`, `export {${names}} from '${specifier}';`);
  // The entries for Vitest load only inside a Vitest run.
  const imports = documentedImports.map((_, index) => `import './${index}.mjs';`);
  await write('load.test.mts', [...imports, "import { test } from 'vitest';", "test('every import has loaded', () => {});"].join('\n'));
  await write('vitest.config.mjs', 'export default {};');
  await write(
    'tsconfig.json',
    JSON.stringify({ compilerOptions: { module: 'nodenext', strict: true, noEmit: true, skipLibCheck: true, types: ['node'] } }),
  );
  await execa(join(root, 'node_modules/.bin/tsc'), ['-p', folder]);
  await execa(join(project, 'node_modules/.bin/vitest'), ['run'], { cwd: folder });
}
