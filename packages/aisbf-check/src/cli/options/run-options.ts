import { devNull } from 'node:os';
import { join, resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Cluster } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../model/did-you-mean.js';
import type { Allowance } from '../../model/effect.js';
import { messageOf } from '../../model/message-of.js';
import { RECORDS_FOLDER, recordFileName } from '../../record/file-name.js';
import type { ShardOf } from '../../runner/shard.js';
import { checkWritable, whyNotWritable } from '../output/writable.js';
import type { Io } from '../process/io.js';
import { proxyOption } from './proxy-option.js';
import { type ReportOptions, withReportOptions } from './report-options.js';
import { parseDuration } from './timeout.js';

const ALLOWANCES = ['spends', 'mutates', 'harm'] as const satisfies readonly Allowance[];

const ALLOW_HELP = [
  'side effects, separated by commas (default: read-only)',
  'spends: send chats, which providers bill; by default, a reply has no token limit',
  'mutates: write test rows and keys, then remove them',
  'harm: also send what may put a provider into cooldown',
].join('\n');

/** The options of every command that probes a cluster. */
export interface RunCommandOptions extends ReportOptions {
  readonly cluster?: string;
  readonly proxy?: string;
  readonly allow?: readonly Allowance[];
  readonly seed?: string;
  readonly check?: readonly string[];
  readonly skip?: readonly string[];
  readonly node?: readonly string[];
  readonly route?: readonly string[];
  readonly identity?: readonly string[];
  readonly spec?: readonly string[];
  readonly tag?: readonly string[];
  /** Lets the embeddings of the command after `--` reach a provider together with the token. */
  readonly mayForwardToken?: true;
  readonly record?: string;
  /** The cluster file or run record that `gate` compares the cluster with. */
  readonly against?: string;
  /** The name of the location that the probes are sent from. */
  readonly vantage?: string;
  readonly shard?: ShardOf;
  /** Ends the run at the first finding that fails it. */
  readonly first?: boolean | undefined;
  readonly quick?: boolean | undefined;
  /** Prints the test cases and their cost, and sends nothing. */
  readonly plan?: true;
  /** Whether requests are repeated to choose between several explanations of a failure. */
  readonly disambiguate?: boolean;
  /** The time limit of the run, in milliseconds. */
  readonly timeout?: number;
  /** How long `gate` waits for a rollout before the run, in milliseconds. */
  readonly wait?: number;
}

/** Parses a comma-separated option value and appends it to the earlier values, so that the option can be repeated. */
export const list = (value: string, earlierValues: readonly string[] = []): readonly string[] => [
  ...earlierValues,
  ...value.split(',').filter((word) => word !== ''),
];

/** `--spec` takes no list, because the name of a spec may contain commas. */
const repeatable = (value: string, earlierValues: readonly string[] = []): readonly string[] => [...earlierValues, value];

/** Parses the value of `--allow`, a comma-separated list of permitted side effects, and appends it to the earlier values. */
export function allowances(value: string, earlierValues: readonly Allowance[] = []): readonly Allowance[] {
  const parsed = list(value).map((word) => {
    const known = ALLOWANCES.find((allowance) => allowance === word);
    if (known === undefined)
      throw new InvalidArgumentError(`There is no '${word}'${didYouMean(word, ALLOWANCES)}; choose from ${ALLOWANCES.join(', ')}.`);
    return known;
  });
  return [...earlierValues, ...parsed];
}

function parseShard(value: string): ShardOf {
  const [, index = 0, shardCount = 0] = /^(\d+)\/(\d+)$/.exec(value)?.map(Number) ?? [];
  if (index < 1 || index > shardCount) throw new InvalidArgumentError(`'${value}' is not a valid shard: write 1/3, 2/3, 3/3.`);
  return { index, of: shardCount };
}

function parseVantageName(value: string): string {
  if (!/^[\w.-]{1,40}$/.test(value))
    throw new InvalidArgumentError(`'${value}' is not a valid name: use letters, digits, '.', '_' and '-', 40 at most.`);
  return value;
}

/** The options that choose the cluster, the permitted side effects and the test cases. */
export type SelectionOptions = Pick<
  RunCommandOptions,
  'cluster' | 'proxy' | 'allow' | 'check' | 'skip' | 'node' | 'route' | 'identity' | 'spec' | 'tag' | 'quick'
>;

/** Adds the options that choose the cluster, the permitted side effects and the test cases. */
export const withSelectionOptions = (command: Command): Command =>
  command
    .option('--cluster <file>', 'cluster file (default: $AISBF_CHECK_CLUSTER, else aisbf-check.yaml)')
    .addOption(proxyOption())
    .option('--allow <effects>', ALLOW_HELP, allowances)
    .option('--check <ids>', 'only these checks', list)
    .option('--skip <ids>', 'all checks except these', list)
    .option('--node <ids>', 'only tests of these nodes', list)
    .option('--route <ids>', 'only tests of these routes', list)
    .option('--identity <ids>', 'only tests of these identities', list)
    .option('--spec <name>', 'only this spec, or the specs of this file or folder (repeatable)', repeatable)
    .option('--tag <tags>', 'only specs with one of these tags', list);

/** Adds the options of a run. */
export function withRunOptions(command: Command): Command {
  return withSelectionOptions(withReportOptions(command))
    .option('--seed <text>', 'seed for the names of temporary test rows; all shards of a run need the same one')
    .option('--vantage <name>', 'name of this location, to merge the run with those from other locations', parseVantageName)
    .option('--disambiguate', 'if a failure has several explanations, repeat requests to find the cause, also those that --allow permits')
    .option('--no-disambiguate', 'never repeat requests (default: at most 48 reads and chats of specs)')
    .option('--plan', 'dry run: print the tests and what they usually cost, send nothing')
    .option(
      '--timeout <duration>',
      'end the run after a time such as 90s or 5m, and skip the rest (default: estimated, at least 5m)',
      parseDuration,
    )
    .option('--record <file>', 'run record to write (default: reports/<cluster>-<time>.ndjson)');
}

export const withClusterArgument = (command: Command): Command =>
  command
    .argument('[file]', 'cluster file, the same as --cluster')
    .allowExcessArguments()
    .hook('preAction', () => {
      const [file, second] = command.args;
      if (file === undefined) return;
      const other: unknown = second ?? command.getOptionValue('cluster') ?? file;
      if (second !== undefined || other !== file)
        command.error(`error: two cluster files are named, '${file}' and '${other}' (to select spec files, use --spec)`);
      command.setOptionValue('cluster', file);
    });

/** One shard sees too little to name a root cause, so commands that store results or send notifications must not have this option. */
export const withShardOption = (command: Command): Command =>
  command.option('--shard <i/n>', 'only part i of n, to run the others on other machines and merge the records; needs --seed', parseShard);

export const quickOption = (): Option =>
  new Option('--quick', 'skip the tests for security and intermittent failures, unless a failure needs them').conflicts([
    'shard',
    'vantage',
  ]);

/** Builds the option that ends a run at its first finding. It conflicts with `--shard`, because a shard names no root cause. */
export const stopAtFirstOption = (flag: '--first' | '--bail'): Option =>
  new Option(flag, 'end the run at the first finding or spec that fails it').conflicts('shard');

/**
 * Returns the path for the run record: the value of `--record`, or a new file in `reports`. If that folder is not writable, it prints a
 * warning and returns undefined. The null device keeps no record either, so no report may refer to it.
 * @throws {OutputError} if the file of `--record` cannot be written
 */
export function recordPath(option: string | undefined, cluster: Pick<Cluster, 'name'>, { cwd, now, stderr }: Io): string | undefined {
  if (option === devNull) return undefined;
  if (option !== undefined) {
    const requestedPath = resolve(cwd, option);
    checkWritable('run record', '--record FILE', requestedPath);
    return requestedPath;
  }
  const path = join(cwd, RECORDS_FOLDER, recordFileName(cluster.name, now()));
  const cause = whyNotWritable(path);
  if (cause === undefined) return path;
  stderr.write(`No run record is kept: ${messageOf(cause)}. Name a file that can be written with --record FILE.\n`);
  return undefined;
}
