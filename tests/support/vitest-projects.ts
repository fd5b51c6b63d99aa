import { configDefaults, type TestProjectInlineConfiguration } from 'vitest/config';

interface TestKind {
  /** These exclude any subfolder that another kind names. */
  readonly folders: readonly string[];
  readonly env?: Record<string, string>;
  readonly setupFiles?: readonly string[];
  /** The files `NAME.nightly.test.ts` form a project `nightly-KIND` with the same settings, which `.ci/run` leaves out. */
  readonly hasNightly?: true;
}

/** A lab uses no engine on another machine, so `auto` starts local processes whether Docker runs here or not. */
export const WITHOUT_DOCKER = { DOCKER_HOST: 'ssh://nowhere.invalid' };

/** These use the CPU time that released nodes leave. A plain `npm test` has none, and ends sooner with the unit tests beside its labs. */
const IN_BACKGROUND = process.env['CI'] === 'true' ? ['offline', 'unit'] : ['offline'];

/** Beside other labs, released nodes exceed their latency limits. */
const RUN_LAST = ['released', ...IN_BACKGROUND];

const testsIn = (folders: readonly string[], suffix = 'test.ts'): string[] => folders.map((folder) => `${folder}/**/*.${suffix}`);

/** Returns a Vitest project for each kind of test, and one for its tests of the night. */
export function projectsOf(kinds: Readonly<Record<string, TestKind>>): TestProjectInlineConfiguration[] {
  const allFolders = Object.values(kinds).flatMap(({ folders }) => folders);
  const projects = Object.entries(kinds).flatMap(([name, { folders, env = {}, setupFiles = [], hasNightly }]) => {
    const foreignSubfolders = allFolders.filter((other) => folders.some((folder) => other.startsWith(`${folder}/`)));
    const project = {
      name,
      env,
      include: testsIn(folders),
      exclude: [...configDefaults.exclude, ...testsIn(foreignSubfolders)],
      setupFiles: [...setupFiles, ...(IN_BACKGROUND.includes(name) ? ['tests/support/low-priority.ts'] : [])],
      ...(RUN_LAST.includes(name) && { maxWorkers: 2, sequence: { groupOrder: 1 } }),
    };
    if (!hasNightly) return [project];
    const nightly = testsIn(folders, 'nightly.test.ts');
    return [
      { ...project, exclude: [...project.exclude, ...nightly] },
      { ...project, name: `nightly-${name}`, include: nightly },
    ];
  });
  return projects.map((test) => ({ extends: true, test }));
}
