import { Command, InvalidArgumentError, Option } from 'commander';
import { packageInfo } from '../model/package-info.js';
import { runnable } from '../model/runnable.js';
import type { ProgressStream } from '../report/progress.js';
import { changesCommand } from './changes/command.js';
import { compareCommand } from './compare/command.js';
import { completeCommand, completionCommand } from './completion/command.js';
import { contractCommand } from './contract/command.js';
import { diagnoseCommand } from './diagnose/command.js';
import { doctorCommand } from './doctor/command.js';
import { explainCommand } from './explain/command.js';
import { exportCommand } from './export/command.js';
import { gateCommand } from './gate/command.js';
import { initCommand } from './init/command.js';
import { judgeCommand } from './judge/command.js';
import { mergeCommand } from './merge/command.js';
import { warnOfRepeatedCluster } from './options/repeated-cluster.js';
import { surviveClosedTerminal } from './process/closed-terminal.js';
import { EXIT } from './process/exit-codes.js';
import { failureOf } from './process/failure.js';
import type { Io } from './process/io.js';
import { watchOutput } from './process/watch-output.js';
import { grouped, OTHER_COMMANDS } from './registry/command-groups.js';
import { addedCommands, packageWith } from './registry/command-packages.js';
import { replayCommand } from './replay/command.js';

/** Every command line that is printed there is one that the reader can run. */
const runnableOn = (stream: NodeJS.WriteStream): ProgressStream => ({
  get isTTY() {
    return stream.isTTY;
  },
  get columns() {
    return stream.columns;
  },
  write: (text) => stream.write(runnable(text)),
});

/** Only their names and lines: the commands themselves, with what is behind them, are loaded when one is asked for. */
async function commandsOfPackages(argv: readonly string[], io: Io): Promise<readonly Command[]> {
  const wanted = argv.find((word) => !word.startsWith('-')) ?? '';
  const found = await packageWith(wanted, io.cwd);
  return (
    found?.commands({ Command, InvalidArgumentError, io, Option }) ??
    addedCommands.map(([name, line]) => new Command(name).description(line))
  );
}

const sayWhatFailed = (text: string, write: (text: string) => void): void =>
  write(text.replace(/^error: /, 'Failed to read the command line: ').replace(/\n*$/, '\nPlease see aisbf-check --help.\n'));

/** Commander ends the process itself unless told otherwise, for each command anew. */
function neverExit(command: Command, stdout: (text: string) => void, stderr: (text: string) => void): void {
  command.exitOverride().configureOutput({ writeOut: stdout, writeErr: stderr, outputError: sayWhatFailed });
  for (const child of command.commands) neverExit(child, stdout, stderr);
}

async function programOf(argv: readonly string[], io: Io): Promise<Command> {
  const program = new Command('aisbf-check')
    .description('Synthetic tests and failure diagnosis for AISBF clusters: names the failing node, token, route or provider.')
    .version(packageInfo().version)
    .option('--debug', 'print the stack of a crash')
    .commandsGroup(OTHER_COMMANDS)
    .helpCommand(true)
    .showSuggestionAfterError(true);
  for (const command of grouped([
    initCommand(io),
    diagnoseCommand(io),
    gateCommand(io),
    judgeCommand(io),
    mergeCommand(io),
    replayCommand(io),
    exportCommand(io),
    changesCommand(io),
    compareCommand(io),
    explainCommand(io),
    doctorCommand(io),
    contractCommand(io),
    ...(await commandsOfPackages(argv, io)),
    completionCommand(io),
  ])) {
    program.addCommand(command);
  }
  program.addCommand(
    completeCommand(io, (words) => programOf(words, io)),
    { hidden: true },
  );
  neverExit(
    program,
    (text) => void io.stdout.write(text),
    (text) => void io.stderr.write(text),
  );
  warnOfRepeatedCluster(program, (text) => void io.stderr.write(text));
  return program;
}

/**
 * Runs one command line. Data goes to stdout, talk to stderr; where the answer is 64 (usage), 70 (crash) or 78 (bad configuration)
 * nothing has gone to stdout; 73: it could not be written.
 * @param argv the words after the command's own name
 * @returns what the process is to end with
 */
export async function main(argv: readonly string[]): Promise<number> {
  const ended: { code: number | undefined } = { code: undefined };
  const io: Io = {
    stdout: runnableOn(process.stdout),
    stderr: runnableOn(process.stderr),
    env: process.env,
    cwd: process.cwd(),
    now: () => new Date(),
    end: (code) => {
      ended.code = code;
    },
  };
  surviveClosedTerminal();
  const outputLost = watchOutput(process.stdout, (text) => void process.stderr.write(text));
  try {
    const program = await programOf(argv, io);
    await program.parseAsync([...argv], { from: 'user' });
    // The lab says its code by way of the process, being no part of ours.
    const code = ended.code ?? (typeof process.exitCode === 'number' ? process.exitCode : EXIT.ok);
    return (await outputLost()) ? EXIT.output : code;
  } catch (error) {
    const failure = failureOf(error, argv.includes('--debug'));
    process.stderr.write(runnable(failure.text));
    await outputLost();
    return failure.exitCode;
  }
}
