import { keyBy, sortBy } from 'es-toolkit';
import type { RunnerTask, RunnerTestFile } from 'vitest';

/** Each of Vitest's reporters for a terminal prints the errors with this method. */
interface SummaryPrinter {
  reportSummary(files: RunnerTestFile[], ...rest: unknown[]): void;
}

const isSummaryPrinter = (reporter: unknown): reporter is SummaryPrinter =>
  typeof reporter === 'object' && reporter !== null && 'reportSummary' in reporter;

const isInBlock = ({ meta, result }: RunnerTask): boolean => meta.errorBlock !== undefined && result?.state === 'fail';

const blockKeyOf = ({ file, meta }: RunnerTask): string => JSON.stringify([file.projectName, meta.errorBlock?.id]);

function withSharedErrors(files: readonly RunnerTestFile[]): RunnerTestFile[] {
  const failed = files.flatMap(({ tasks }) => tasks).filter(isInBlock);
  // `keyBy` keeps the last task of a block. That is its example, unless a filter left the example out.
  const examples = keyBy(sortBy(failed, [({ meta }) => meta.errorBlock?.isExample]), blockKeyOf);
  const withResultOfExample = (task: RunnerTask): RunnerTask => {
    const result = isInBlock(task) ? examples[blockKeyOf(task)]?.result : undefined;
    return result === undefined ? task : { ...task, result };
  };
  return files.map((file) => ({ ...file, tasks: file.tasks.map(withResultOfExample) }));
}

/**
 * Vitest prints an error once for all tests whose stack and diff are equal, but a stack holds the line of its spec. So only the summary
 * gets shared errors, and each test keeps its own in JSON, JUnit and Allure.
 */
export function shareErrors(reporters: readonly unknown[]): void {
  for (const printer of reporters.filter(isSummaryPrinter)) {
    const reportSummary = printer.reportSummary.bind(printer);
    printer.reportSummary = (files, ...rest) => reportSummary(withSharedErrors(files), ...rest);
  }
}
