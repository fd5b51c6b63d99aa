import { posix } from 'node:path';
import { uniq } from 'es-toolkit';
import type { TestProject } from 'vitest/node';
import { displayPath } from '../../model/paths.js';

/** With one of these options, the user has chosen to run only a part of the tests. */
const FILTER_OPTIONS = ['project', 'testNamePattern', 'cliExclude', 'tagsFilter', 'changed', 'related', 'sinceLastRun', 'lastFailed'];

const hasFilterOption = (config: object): boolean => FILTER_OPTIONS.some((name) => [Reflect.get(config, name)].flat().some(Boolean));

/** Returns the error of a run without a filter, if Vitest's option `exclude` keeps a file of declared tests out of every project. */
export async function excludedFilesError(project: TestProject, specFiles: ReadonlySet<string>): Promise<string | undefined> {
  const { vitest, config } = project;
  if (hasFilterOption(vitest.config)) return undefined;
  function patternsOf(file: string): readonly string[] {
    const path = displayPath(file, config.dir || config.root);
    const matching = config.exclude.filter((pattern) => [pattern, `${pattern}/**`].some((glob) => posix.matchesGlob(path, glob)));
    // Vitest's globs also match hidden folders, and those of Node.js do not.
    return matching.length > 0 || project.matchesTestGlob(file) ? matching : config.exclude;
  }
  const testFiles = new Set((await vitest.globTestSpecifications()).map(({ moduleId }) => moduleId));
  const excluded = [...specFiles].filter((file) => !testFiles.has(file) && patternsOf(file).length > 0);
  if (excluded.length === 0) return undefined;
  const files = excluded.map((file) => displayPath(file, config.root)).join(', ');
  const patterns = uniq(excluded.flatMap(patternsOf)).join(', ');
  return `Failed to run the tests in ${files}: Vitest's option exclude matches them (${patterns}). Please narrow that pattern, or give aisbfCheck a project of its own (test.projects).`;
}
