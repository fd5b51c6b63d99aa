import type { RunnerTask } from 'vitest';

/** The methods of Vitest's `JUnitReporter` that write a test case. */
interface JUnitWriter {
  writeTasks(tasks: RunnerTask[], filename: string, ...rest: unknown[]): Promise<void>;
  writeElement(name: string, attributes: Record<string, unknown>, children: () => Promise<void>): Promise<void>;
}

const isJUnitWriter = (reporter: unknown): reporter is JUnitWriter =>
  typeof reporter === 'object' && reporter !== null && 'writeTasks' in reporter && 'writeElement' in reporter;

/** Patches the reporter so that it writes one test at a time. `position` holds the attributes for the test that is being written. */
function addPositions(writer: JUnitWriter): void {
  const writeTasks = writer.writeTasks.bind(writer);
  const writeElement = writer.writeElement.bind(writer);
  let position = {};
  writer.writeElement = (name, attributes, children) =>
    writeElement(name, name === 'testcase' ? { ...attributes, ...position } : attributes, children);
  writer.writeTasks = async (tasks, filename, ...rest) => {
    for (const task of tasks) {
      // Only the tests of specs have a `specLine`. A failed test points at the line of its error, and any other test at its `specLine`.
      const { specLine } = task.meta;
      const [error] = task.result?.errors ?? [];
      const line = error?.stacks?.[0]?.line ?? specLine;
      position = specLine === undefined ? {} : { file: filename, line };
      await writeTasks([task], filename, ...rest);
    }
  };
}

/** Patches Vitest's JUnit reporter, which has no option or hook for a line. */
export function addJUnitPositions(reporters: readonly unknown[]): void {
  for (const writer of reporters.filter(isJUnitWriter)) addPositions(writer);
}
