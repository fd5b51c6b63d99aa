import { ClusterFileError } from '../../cluster-file/problem.js';
import { messageOf } from '../../model/message-of.js';
import { terminalText } from '../../report/terminal-text.js';
import type { Position } from '../test-outcome.js';
import { vitePath } from '../vite-path.js';
import type { Reply } from './protocol.js';

/**
 * Returns the position of the first mistake, if it is in a spec file. Vitest prints the line at that position. A mistake in the cluster
 * file has no `file`, and gets no position, because its line may hold a pasted secret.
 */
function firstSpecMistake(error: unknown): Position | undefined {
  const problem = error instanceof ClusterFileError ? error.problems[0] : undefined;
  return problem?.file === undefined ? undefined : { file: vitePath(problem.file), line: problem.line, column: problem.column };
}

export const errorReply = (error: unknown): Reply => ({
  type: 'error',
  error: { state: 'broken', message: terminalText(messageOf(error)), position: firstSpecMistake(error) },
});
