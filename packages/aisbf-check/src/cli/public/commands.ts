/**
 * The entry point `aisbf-check/commands`, for packages that add commands to `aisbf-check`. It loads quickly. The code that makes, reads and
 * compares runs is in `aisbf-check/runs`, which a command should import only when it runs.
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
// A `Complaint` is one line of the output of the command `doctor`.
export type { Complaint } from '../doctor/complaint.js';
export { proxyOption } from '../options/proxy-option.js';
export {
  // `allowances` parses the value of `--allow`, and `list` parses any comma-separated option value.
  allowances,
  list,
  type RunCommandOptions,
  recordPath,
  type SelectionOptions,
  withRunOptions,
  withSelectionOptions,
} from '../options/run-options.js';
export { parseDuration } from '../options/timeout.js';
export { shortPath } from '../output/short-path.js';
export { checkWritable } from '../output/writable.js';
export { UsageError } from '../process/exit-codes.js';
export { type Interrupt, onInterrupt } from '../process/interrupt.js';
export type { Io } from '../process/io.js';
export type { CommandKit, CommandPackage } from '../registry/command-kit.js';
export { NotInstalled } from '../registry/not-installed.js';
