import { Command, InvalidArgumentError, Option } from 'commander';
import { packageInfo } from '../model/package-info.js';
import { runnable } from '../model/runnable.js';
import type { ProgressStream } from '../report/progress.js';
import { changesCommand } from './changes.js';
import { surviveClosedTerminal } from './closed-terminal.js';
import { grouped, OTHER_COMMANDS } from './command-groups.js';
import { addedCommands, packageWith } from './command-packages.js';
import { compareCommand } from './compare.js';
import { completeCommand, completionCommand } from './completion.js';
import { contractCommand } from './contract.js';
import { diagnoseCommand } from './diagnose.js';
import { doctorCommand } from './doctor.js';
import { EXIT } from './exit-codes.js';
import { explainCommand } from './explain.js';
import { exportCommand } from './export.js';
import { failureOf } from './failure.js';
import { gateCommand } from './gate.js';
import { initCommand } from './init.js';
import type { Io } from './io.js';
import { judgeCommand } from './judge.js';
import { watchOutput } from './lost-output.js';
import { mergeCommand } from './merge.js';
import { warnOfRepeatedCluster } from './repeated-cluster.js';
import { replayCommand } from './replay.js';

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
