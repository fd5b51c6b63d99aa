import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execaNode } from 'execa';

/** The folder of a team's cluster file, and the variables that hold its tokens. */
interface Project {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Vitest loads an installed package as it is, and would take seconds to transform a linked one. */
const VITEST_CONFIG = `import { aisbfCheck } from 'aisbf-check/vitest';
export default { plugins: [aisbfCheck({ allow: ['spends'], quick: true })], test: { server: { deps: { external: [/dist/] } } } };
`;

const gate = (checkout: string, project: Project): Promise<unknown> =>
  execaNode(resolve(checkout, 'packages/aisbf-check/bin/aisbf-check.js'), ['gate', '--quick', '--allow', 'spends'], project);

function plugin(checkout: string, project: Project): Promise<unknown> {
  const modules = join(project.cwd, 'node_modules');
  rmSync(modules, { recursive: true, force: true });
  mkdirSync(modules);
  symlinkSync(resolve(checkout, 'packages/aisbf-check'), join(modules, 'aisbf-check'));
  symlinkSync(resolve(checkout, 'node_modules/vitest'), join(modules, 'vitest'));
  writeFileSync(join(project.cwd, 'vitest.config.mjs'), VITEST_CONFIG);
  return execaNode(join(modules, 'vitest/vitest.mjs'), ['run'], project);
}

/** The ways to make a quick run with a built checkout. Each throws unless the run is green. */
export const ENTRIES = { gate, plugin };

export type Entry = keyof typeof ENTRIES;
