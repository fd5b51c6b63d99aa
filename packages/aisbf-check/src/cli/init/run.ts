import { resolve } from 'node:path';
import { NO_PROXY_AT_ALL, saidProxy } from '../../cluster-file/with-proxy.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { terminalText } from '../../report/terminal-text.js';
import { doctor } from '../doctor/run.js';
import { shortPath } from '../output/short-path.js';
import { UsageError } from '../process/exit-codes.js';
import { onInterrupt } from '../process/interrupt.js';
import type { Io } from '../process/io.js';
import { type InitAnswers, variablesOf } from './answers.js';
import { readCaFiles, withCaFile } from './ca-files.js';
import { Cancelled } from './dialog.js';
import { type LookOptions, lookAt } from './discovery/discover-cluster.js';
import { problemOf } from './draft-cluster.js';
import { answersFromLook, type Say } from './from-discovery.js';
import { answersFromEnv } from './from-env.js';
import { demandNoFromOptions, type FromOptions, givenBy } from './given.js';
import { demandWritable, dropPartial, keepPartial, partialPath, readPartial, writeClusterFile } from './write-file.js';
import { suitePath, writeSuite } from './write-suite.js';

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

/** Asks a person in a terminal; what was entered outlives whatever ends it. @returns nothing where the person ended it */
async function askPerson(
  { file: path, caFiles, ...proxied }: LookOptions,
  io: Io,
  finish: (answers: InitAnswers) => Promise<void>,
): Promise<InitAnswers | undefined> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) {
    throw new UsageError(
      'Failed to start the dialog: standard input is not a terminal. Please run init in one, or name the nodes (--from URL...), or set the variables (--from-env).',
    );
  }
  const [{ clackDialog }, { journey }, { intro }] = await Promise.all([
    import('./clack-dialog.js'),
    import('./journey.js'),
    import('@clack/prompts'),
  ]);
  const controller = new AbortController();
  const onSignal = () => controller.abort();
  process.once('SIGINT', onSignal);
  let kept: InitAnswers | undefined;
  try {
    intro('aisbf-check init: write a cluster file', { output: process.stderr });
    const dialog = clackDialog(process.stderr, controller.signal);
    dialog.say('info', 'Enter tokens and store URLs by the name of their variable.\nCtrl-C ends it and keeps what you entered.');
    const earlier = await readPartial(path);
    if (earlier !== undefined)
      dialog.say('info', `${shortPath(partialPath(path), io.cwd)} has the values of an earlier dialog; they are filled in.`);
    const asking = {
      dialog,
      ...omitUndefined({ earlier }),
      look: lookAt(io.env, controller.signal, { file: path, caFiles, ...proxied }),
      isSet: isSetIn(io.env),
      problemOf: (answers: InitAnswers) => problemOf(answers, io.env, path),
    };
    const told = await journey(asking, (now) => {
      kept = { ...now, ...proxied };
    });
    const answers = { ...told, ...proxied };
    await finish(answers);
    if (earlier !== undefined) await dropPartial(path);
    return answers;
  } catch (error) {
    const saved = kept === undefined ? undefined : await keepPartial(path, kept, io);
    if (!(error instanceof Cancelled)) {
      if (saved !== undefined) io.stderr.write(`${saved}\n`);
      throw error;
    }
    io.stderr.write(`Interrupted, no cluster file was written. ${saved ?? 'Nothing was entered.'}\n`);
    io.end(EXIT_INTERRUPTED);
    return undefined;
  } finally {
    process.off('SIGINT', onSignal);
  }
}

/** Looks at the cluster that the command line names. */
async function look(options: InitOptions, from: readonly string[], looking: LookOptions, io: Io): Promise<InitAnswers> {
  const given = givenBy(options, from, io.env);
  using interrupt = onInterrupt(io.stderr);
  const say: Say = (kind, text) => void io.stderr.write(terminalText(`${MARK[kind]} ${kind === 'left-out' ? 'skipped: ' : ''}${text}\n`));
  return answersFromLook(given, lookAt(io.env, interrupt.signal, looking), say);
}

/** The command to run next on that file. */
const nextCommand = (command: string, file: string): string =>
  `aisbf-check ${command}${file === 'aisbf-check.yaml' ? '' : ` --cluster ${file}`}`;

/** Says that the file is there, and what comes next. @returns whether all variables that it names are set, so that it can be used at once */
function sayWritten(path: string, file: string, answers: InitAnswers, io: Io, next: string): boolean {
  const unset = variablesOf(answers).filter((name) => !isSetIn(io.env)(name));
  const first = unset.length === 0 ? next : `Set ${unset.join(', ')} first. Next: ${nextCommand('doctor', file)}`;
  io.stderr.write(`Wrote ${shortPath(path, io.cwd)}. ${first}\n`);
  return unset.length === 0;
}

/** Says what was written and what `doctor` finds; without the variables that the file names it can find nothing. */
async function examine(path: string, file: string, answers: InitAnswers, io: Io): Promise<void> {
  if (!sayWritten(path, file, answers, io, `Running ${nextCommand('doctor', file)}:`)) return io.end(0);
  await doctor({ cluster: path, lab: false }, io);
  io.stderr.write(`Next: ${nextCommand('diagnose', file)} (reads only; --allow spends sends completions as well)\n`);
}

/** The proxy to look through and to write into the file. @throws {ProxyOptionError} before anything is asked */
function proxiedBy({ proxy }: InitOptions, io: Io): Pick<InitAnswers, 'proxy'> {
  if (proxy === undefined || proxy === NO_PROXY_AT_ALL) return {};
  saidProxy(proxy, io.env);
  return { proxy };
}

async function answersFor(options: InitOptions, looking: LookOptions, io: Io): Promise<InitAnswers> {
  const { caFiles, proxy } = looking;
  const answers = options.fromEnv ? withCaFile(answersFromEnv(io.env), caFiles) : await look(options, options.from ?? [], looking, io);
  return proxy === undefined ? answers : { ...answers, proxy };
}

/** Writes a cluster file that loads; what is there is kept, unless forced. But for `--from-env` it ends as `doctor` does on that file. */
export async function init(file: string, options: InitOptions, io: Io): Promise<void> {
  const path = resolve(io.cwd, file);
  const force = options.force === true;
  const looking = { file: path, caFiles: await readCaFiles(options.ca ?? [], path, io.cwd), ...proxiedBy(options, io) };
  await demandWritable(path, force, io);
  if (options.suite) await demandWritable(suitePath(path, io.cwd), force, io);
  const write = async (answers: InitAnswers): Promise<void> => {
    await writeClusterFile(path, answers, force, io);
    if (options.suite) await writeSuite(path, io);
  };
  if (!options.fromEnv && options.from === undefined) {
    demandNoFromOptions(options);
    const answers = await askPerson(looking, io, write);
    return answers === undefined ? undefined : examine(path, file, answers, io);
  }
  const answers = await answersFor(options, looking, io);
  await write(answers);
  if (!options.fromEnv) return examine(path, file, answers, io);
  sayWritten(path, file, answers, io, `Next: ${nextCommand('doctor', file)}`);
  io.end(0);
}
