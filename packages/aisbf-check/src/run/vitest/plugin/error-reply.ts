import { resolve } from 'node:path';
import { ClusterFileError } from '../../../cluster-file/problem.js';
import { messageOf } from '../../../record/record-error.js';
import { terminalText } from '../../../report/terminal-text.js';
import type { Position } from '../test-outcome.js';
import type { Reply } from './protocol.js';

/**
 * Returns the position of the first mistake in a spec file, for which Vitest shows a code frame. A mistake elsewhere in the cluster file gets no
 * position, because its line may hold a pasted secret.
 */
function firstSpecMistake(error: unknown): Position | undefined {
  const problem = error instanceof ClusterFileError ? error.problems[0] : undefined;
  return problem?.file === undefined ? undefined : { file: resolve(problem.file), line: problem.line, column: problem.column };
}

/** Wraps an error of the runner process in a reply that a Vitest worker can show as a failed test file. */
export const errorReply = (error: unknown): Reply => ({
  type: 'error',
  error: { state: 'broken', message: terminalText(messageOf(error)), position: firstSpecMistake(error) },
});
