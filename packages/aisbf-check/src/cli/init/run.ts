import { resolve } from 'node:path';
import { NO_PROXY_AT_ALL, saidProxy } from '../../cluster-file/with-proxy.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { withForwardSlashes } from '../../model/paths.js';
import { toolCommand } from '../../model/tool-command.js';
import { terminalText } from '../../report/terminal-text.js';
import { UsageError } from '../../run/exit-codes.js';
import { runDoctor } from '../doctor/run.js';
import { shortPath } from '../output/short-path.js';
import { onInterrupt } from '../process/interrupt.js';
import type { Io } from '../process/io.js';
import { hasPlainHttp, type InitAnswers, variablesOf } from './answers.js';
import { readCaFiles, withCaFile } from './ca-files.js';
import { Cancelled } from './dialog.js';
import { createDiscovery, type DiscoveryOptions } from './discovery/discover-cluster.js';
import { draftProblem } from './draft-cluster.js';
import { answersFromDiscovery, type ReportProgress } from './from-discovery.js';
import { answersFromEnv } from './from-env.js';
import { assertNoFromOptions, type FromOptions, globalTokenVariable, parseFromOptions } from './from-options.js';
import { UNCOMMENT_READ_ROTATIONS } from './messages.js';
import {
  assertCanCreate,
  partialPath,
  readPartialAnswers,
  removePartialAnswers,
  savePartialAnswers,
  writeClusterFile,
} from './write-file.js';
import { RUN_SUITE, suitePath, writeSuite } from './write-suite.js';

export interface InitOptions extends FromOptions {
  readonly fromEnv?: true;
  readonly proxy?: string;
  readonly ca?: readonly string[];
  readonly force?: true;
  readonly suite?: true;
}

const EXIT_INTERRUPTED = 130;
const MARK = { good: '✓', bad: '✗', 'left-out': '–' } as const;

const isSetIn =
  (env: Io['env']) =>
  (name: string): boolean =>
    (env[name] ?? '') !== '';

/**
 * Runs the dialog in a terminal, and passes the answers to `writeFiles`. Returns undefined after Ctrl-C.
 * If the dialog is cancelled or fails, the answers so far are saved.
 */
async function askInTerminal(
  { file, caFiles, ...proxySetting }: DiscoveryOptions,
  io: Io,
  writeFiles: (answers: InitAnswers) => Promise<void>,
): Promise<InitAnswers | undefined> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) {
    throw new UsageError(
      'Failed to start the dialog: standard input is not a terminal. Please run init in one, or name the nodes (--from URL...), or set the variables (--from-env).',
    );
  }
  const [{ clackDialog }, { runInitDialog }, { intro }] = await Promise.all([
    import('./clack-dialog.js'),
    import('./run-dialog.js'),
    import('@clack/prompts'),
  ]);
  const controller = new AbortController();
  const onSignal = () => controller.abort();
  process.once('SIGINT', onSignal);
  let answersSoFar: InitAnswers | undefined;
  try {
    intro('aisbf-check init: write a cluster file', { output: process.stderr });
    const dialog = clackDialog(process.stderr, controller.signal);
    dialog.say(
      'info',
      'For tokens and store URLs, enter the name of the environment variable.\nCtrl-C ends it and keeps what you entered.',
    );
    const earlierAnswers = await readPartialAnswers(file);
    if (earlierAnswers !== undefined)
      dialog.say('info', `${shortPath(partialPath(file), io.cwd)} has the values of an earlier dialog; they are filled in.`);
    const context = {
      dialog,
      ...omitUndefined({ earlierAnswers }),
      discovery: createDiscovery(io.env, controller.signal, { file, caFiles, ...proxySetting }),
      isSet: isSetIn(io.env),
      problemOf: (answers: InitAnswers) => draftProblem(answers, io.env, file),
    };
    const entered = await runInitDialog(context, (current) => {
      answersSoFar = { ...current, ...proxySetting };
    });
    const answers = { ...entered, ...proxySetting };
    await writeFiles(answers);
    if (earlierAnswers !== undefined) await removePartialAnswers(file);
    return answers;
  } catch (error) {
    const savedNotice = answersSoFar === undefined ? undefined : await savePartialAnswers(file, answersSoFar, io);
    if (!(error instanceof Cancelled)) {
      if (savedNotice !== undefined) io.stderr.write(`${savedNotice}\n`);
      throw error;
    }
    io.stderr.write(`Interrupted, no cluster file was written. ${savedNotice ?? 'Nothing was entered.'}\n`);
    io.end(EXIT_INTERRUPTED);
    return undefined;
  } finally {
    process.off('SIGINT', onSignal);
  }
}

async function discoverAnswers(
  options: InitOptions,
  from: readonly string[],
  discoveryOptions: DiscoveryOptions,
  io: Io,
): Promise<InitAnswers> {
  const given = parseFromOptions(options, from, io.env);
  using interrupt = onInterrupt(io.stderr);
  const say: ReportProgress = (kind, text) => void io.stderr.write(terminalText(`${MARK[kind]} ${text}\n`));
  return answersFromDiscovery(given, createDiscovery(io.env, interrupt.signal, discoveryOptions), say);
}

const nextCommand = (command: string, file: string): string =>
  toolCommand(file === 'aisbf-check.yaml' ? {} : { file: withForwardSlashes(file) }, command);

/**
 * Prints the path of the new file and the next step. Returns true if all variables that the file refers to are set.
 * @param path the absolute path of the file
 * @param file the same file as the command line named it
 * @param nextStepIfReady the text to print if all variables are set
 */
function announceFile(path: string, file: string, answers: InitAnswers, io: Io, nextStepIfReady: string): boolean {
  const unset = variablesOf(answers).filter((name) => !isSetIn(io.env)(name));
  const nextStep = unset.length === 0 ? nextStepIfReady : `Set ${unset.join(', ')} first. Next: ${nextCommand('doctor', file)}`;
  io.stderr.write(`Wrote ${shortPath(path, io.cwd)}. ${nextStep}\n`);
  return unset.length === 0;
}

async function announceAndRunDoctor(path: string, file: string, answers: InitAnswers, { suite }: InitOptions, io: Io): Promise<void> {
  const areVariablesSet = announceFile(path, file, answers, io, `Running ${nextCommand('doctor', file)}:`);
  if (!areVariablesSet) {
    io.stderr.write(ownTestsLine(file));
    return io.end(0);
  }
  await runDoctor({ cluster: path, lab: false }, io);
  if (suite) io.stderr.write(`Next: ${RUN_SUITE} (sends chats, which your providers may bill)\n`);
  else io.stderr.write(`Next: ${nextCommand('diagnose', file)} (reads only; --allow spends sends chats as well)\n`);
  io.stderr.write(ownTestsLine(file));
}

const ownTestsLine = (file: string): string =>
  `If your application has tests that call a model, let them be the gate: ${nextCommand('gate --quick --allow spends', file)} -- YOUR COMMAND\n`;

/** Returns the value of `--proxy` as a setting. It is validated here, so that an invalid value fails before the dialog starts. */
function proxySettingOf({ proxy }: InitOptions, io: Io): Pick<InitAnswers, 'proxy'> {
  if (proxy === undefined || proxy === NO_PROXY_AT_ALL) return {};
  saidProxy(proxy, io.env);
  return { proxy };
}

async function answersWithoutDialog(options: InitOptions, discoveryOptions: DiscoveryOptions, io: Io): Promise<InitAnswers> {
  const { caFiles, proxy } = discoveryOptions;
  const answers = options.fromEnv
    ? withCaFile(answersFromEnv(io.env), caFiles)
    : await discoverAnswers(options, options.from ?? [], discoveryOptions, io);
  return proxy === undefined ? answers : { ...answers, proxy };
}

/** Except with `--from-env`, `init` runs `doctor` on the new file and uses its exit code. A token that it could not use gives 1. */
export async function runInit(file: string, options: InitOptions, io: Io): Promise<void> {
  const path = resolve(io.cwd, file);
  const force = options.force === true;
  const discoveryOptions = { file: path, caFiles: await readCaFiles(options.ca ?? [], path, io.cwd), ...proxySettingOf(options, io) };
  await assertCanCreate(path, force, io);
  if (options.suite) await assertCanCreate(suitePath(path, io.cwd), force, io);
  const writeFiles = async (answers: InitAnswers): Promise<void> => {
    await writeClusterFile(path, answers, options, io);
    if (options.suite) await writeSuite(path, io);
  };
  if (!options.fromEnv && options.from === undefined) {
    assertNoFromOptions(options);
    const answers = await askInTerminal(discoveryOptions, io, writeFiles);
    return answers === undefined ? undefined : announceAndRunDoctor(path, file, answers, options, io);
  }
  const answers = await answersWithoutDialog(options, discoveryOptions, io);
  await writeFiles(answers);
  if (options.fromEnv) {
    if (hasPlainHttp(answers)) io.stderr.write(`${UNCOMMENT_READ_ROTATIONS}\n`);
    announceFile(path, file, answers, io, `Next: ${nextCommand('doctor', file)}${options.suite ? `, and then ${RUN_SUITE}` : ''}`);
    io.stderr.write(ownTestsLine(file));
    return io.end(0);
  }
  await announceAndRunDoctor(path, file, answers, options, io);
  // `doctor` cannot notice a token that the file lacks.
  const givenToken = globalTokenVariable(options, io.env);
  if (givenToken === undefined || variablesOf(answers).includes(givenToken)) return;
  io.stderr.write(`Failed to use the token in $${givenToken}: it belongs to a user. Please follow the advice at ✗ above.\n`);
  io.end(1);
}
