/**
 * What a command line is made of, for packages that add commands to `aisbf-check`: `import { ... } from 'aisbf-check/commands'`. It loads
 * little. What makes, reads and compares runs is in `aisbf-check/runs`, to be loaded when a command needs it.
 */

export { changeLines, periodOf } from '../../model/change-lines.js';
export { runnable } from '../../model/runnable.js';
export type { TestDataEvent } from '../../model/test-data.js';
export { messageOf } from '../../record/record-error.js';
export { durationText } from '../../report/duration-text.js';
export { markdownCode, markdownText } from '../../report/markdown-text.js';
export { readableCaseId } from '../../report/specs/readable-id.js';
export { type Style, styleOf, takesColor } from '../../report/style.js';
export { terminalText } from '../../report/terminal-text.js';
export { plural } from '../../report/words.js';
export type { CommandKit, CommandPackage } from '../command-kit.js';
export type { Complaint } from '../complaint.js';
export { UsageError } from '../exit-codes.js';
export { type Interrupt, onInterrupt } from '../interrupt.js';
export type { Io } from '../io.js';
export { NotInstalled } from '../not-installed.js';
export { proxyOption } from '../proxy-option.js';
export {
  allowances,
  list,
  type RunCommandOptions,
  recordPath,
  type SelectionOptions,
  withRunOptions,
  withSelectionOptions,
} from '../run-options.js';
export { shortPath } from '../short-path.js';
export { parseDuration } from '../time-out.js';
export { checkWritable } from '../writable.js';
