import type { TestProject } from 'vitest/node';
import { RECORDS_FOLDER } from '../../../record/file-name.js';

const WRITTEN_TESTS = `${RECORDS_FOLDER}/*/**/{repro,regression}.test.ts`;
const NAMES_WRITTEN_TEST = new RegExp(String.raw`(^|[\\/])(${RECORDS_FOLDER}|repro|reproduce|regression)\b`);

/** The tests that `reproduce` writes into the reports start a lab, so they run only if a file filter asks for them. */
export function excludeReproductions(project: TestProject): void {
  const globTestFiles = project.globTestFiles.bind(project);
  project.globTestFiles = (filters = []) => {
    // Vitest searches once, so the first filters decide.
    project.globTestFiles = globTestFiles;
    if (!filters.some((filter) => NAMES_WRITTEN_TEST.test(filter))) project.config.exclude = [...project.config.exclude, WRITTEN_TESTS];
    return globTestFiles(filters);
  };
}
