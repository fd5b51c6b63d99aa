import type { TestProject } from 'vitest/node';
import { RECORDS_FOLDER } from '../../record/file-name.js';

const WRITTEN_TESTS = `${RECORDS_FOLDER}/*/**/{repro,regression}.test.ts`;
/** An application may have tests of its own below a folder named like ours. */
const IN_DEFAULT_FOLDER = `${RECORDS_FOLDER}/reproduce-*/{repro,regression}.test.ts`;
const NAMES_WRITTEN_TEST = new RegExp(String.raw`(^|[\\/])(${RECORDS_FOLDER}|repro|reproduce|regression)\b`);

function excludeUnlessFiltered(project: TestProject, glob: string): void {
  const globTestFiles = project.globTestFiles.bind(project);
  project.globTestFiles = (filters = []) => {
    // Vitest searches once, so the first filters decide.
    project.globTestFiles = globTestFiles;
    if (!filters.some((filter) => NAMES_WRITTEN_TEST.test(filter))) project.config.exclude = [...project.config.exclude, glob];
    return globTestFiles(filters);
  };
}

/** The tests that `reproduce` writes into the reports start a lab, so they run only if a file filter or another project's `include` names them. */
export function excludeReproductions(project: TestProject): void {
  const others = project.vitest.projects.filter(({ config }) => !config.include.some((glob) => NAMES_WRITTEN_TEST.test(glob)));
  for (const affected of new Set([project, ...others]))
    excludeUnlessFiltered(affected, affected === project ? WRITTEN_TESTS : IN_DEFAULT_FOLDER);
}
