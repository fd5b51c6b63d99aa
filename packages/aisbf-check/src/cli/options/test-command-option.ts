import { type Command, Option } from 'commander';
import { UsageError } from '../../run/exit-codes.js';

const RUN_A_COMMAND = ['gate', 'diagnose', 'nightly', 'replay'];
/** These read the words after `--` themselves. `complete` gets the line that the user is typing. */
const HAVE_OWN_WORDS = ['lab', 'explain', 'complete'];

export interface CommandLine {
  readonly own: readonly string[];
  /** The user's test command. */
  readonly testCommand?: readonly string[];
}

/**
 * Takes the test command off a command line. Commander would mix its words with the other arguments, and quote them in its errors.
 * @throws {UsageError} if the command is empty, or follows a command that runs none
 */
export function splitTestCommand(argv: readonly string[]): CommandLine {
  const split = argv.indexOf('--');
  const own = argv.slice(0, split);
  const name = own.find((word) => !word.startsWith('-'));
  if (split === -1 || name === undefined || HAVE_OWN_WORDS.includes(name)) return { own: argv };
  if (!RUN_A_COMMAND.includes(name))
    throw new UsageError(`Failed to read the command line: ${name} takes no command after --. Please use ${RUN_A_COMMAND.join(', ')}.`);
  const testCommand = argv.slice(split + 1);
  if (!testCommand[0])
    throw new UsageError('Failed to read the command line: no command follows --. Please name the one that runs your tests.');
  return { own, testCommand };
}

export const withTestCommand = (command: Command): Command =>
  command
    .usage(`${command.usage()} [-- COMMAND]`)
    .addOption(new Option('--may-forward-token', 'with -- COMMAND: also send its embeddings if a node could give the token to a provider'))
    .addHelpText('after', '\nAfter --, the command that runs your own tests is tested on each node: aisbf-check explain your-tests');
