import { Command, InvalidArgumentError, Option } from 'commander';
import { DEFAULT_RELEASE, releasesWith } from 'fake-aisbf/releases';
import { failureOf } from '../../packages/aisbf-check/src/cli/process/failure.js';
import { refuseWindows } from '../../packages/lab/src/support/refuse-windows.js';
import { type ScoreCommandOptions, score } from './modes/faults.js';
import { scoreHarm } from './modes/harm.js';
import { scoreVariations } from './modes/variations.js';

const collect = (value: string, before: readonly string[]): readonly string[] => [...before, value];

const DIAGNOSIS_ONLY_OPTIONS = ['drawnSizes', 'healthy', 'draws', 'otherClients', 'completions', 'withoutSignature'];
const FAULT_ONLY_OPTIONS = ['release', 'repair', 'oneTarget', 'harm', ...DIAGNOSIS_ONLY_OPTIONS];

function toCount(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 0) throw new InvalidArgumentError('enter a whole number.');
  return count;
}

const variationOption = (flags: string, text: string) =>
  new Option(flags, text).implies({ variations: true }).conflicts(FAULT_ONLY_OPTIONS);

function parseOptions(args: readonly string[]): ScoreCommandOptions {
  return new Command('node tools/run.mjs score')
    .description('inject every fault at every target, run the diagnosis, revert the fault, report detection and false positives')
    .addOption(new Option('--engine <engine>', 'what the labs run on').choices(['native', 'docker']).default('native'))
    .addOption(new Option('--node-kind <kind>', 'fake or released nodes').choices(['fake', 'real']).default('fake'))
    .option('--release <version>', `AISBF release that the nodes run or imitate (default: ${DEFAULT_RELEASE})`)
    .option('--repair', `nodes of a release that cannot open MySQL (${releasesWith('mysql-unusable').join(', ')}): repair that in memory`)
    .option('--fault <id[:target]>', 'only this fault and no healthy labs; at every target unless one is named (repeatable)', collect, [])
    .option('--one-target', 'inject each fault at one random target')
    .option('--drawn-sizes', 'inject each fault at one target, in a new lab with a random number of nodes, identities and routes')
    .option('--sample <n>', 'a random sample of n faults or variations (0: only healthy labs)', toCount)
    .option('--healthy <n>', 'how many healthy labs of random sizes (default: 20, or 5 with released nodes)', toCount)
    .option('--seed <n>', 'seed for all random choices, such as samples, sizes and names (default: a random one)', toCount)
    .option('--draws <n>', 'inject each fault that has parameters n times, with random values and targets', toCount)
    .option('--other-clients <n>', 'background traffic to each cluster, in requests per second (default: none)', toCount)
    .option('--completions <n>', 'the budget of chats of each run: a small one lets fewer identities call each route', toCount)
    .option('--jobs <n>', 'labs at once (default: by cores, memory and kind of node)', toCount)
    .option('--allow-misses <n>', 'exit with 0 if at most n cases are judged wrongly', toCount, 0)
    .option('--known-miss <id[:target]>', 'a fault or variation whose misses do not count (repeatable)', collect, [])
    .option('--records <dir>', 'keep the run records in this folder')
    .option(
      '--without-signature <dir>',
      'start no lab: diagnose the records in this folder again, each with the finding for its fault switched off',
    )
    .addOption(
      new Option('--harm', 'count the faults after which a quick gate has taken down a route that worked before it').conflicts(
        DIAGNOSIS_ONLY_OPTIONS,
      ),
    )
    .addOption(
      variationOption('--variations', 'score unusual but healthy clusters, alone and with random faults; skips those already in --records'),
    )
    .addOption(variationOption('--variation <id>', 'only this variation (repeatable)').argParser(collect).default([]))
    .addOption(
      variationOption('--pairs <n>', 'pairs of a variation and a fault (default: 150; 0 with --variation or --sample)').argParser(toCount),
    )
    .addOption(variationOption('--judge-only', 'start no lab: judge the records of variations in --records again'))
    .addOption(variationOption('--repeat-wrong', 'run the variations again whose records are judged wrongly').conflicts('judgeOnly'))
    .option('--json', 'print one JSON document on stdout instead of the table')
    .option('--debug', 'print the stack of a crash')
    .exitOverride()
    .parse(args, { from: 'user' })
    .opts<ScoreCommandOptions>();
}

/** Measures the diagnosis on the lab's faults and variations. Errors end it with the exit codes of `aisbf-check`. */
export async function main(args: readonly string[]): Promise<number> {
  try {
    const options = parseOptions(args);
    const startsLabs = options.withoutSignature === undefined && options.judgeOnly !== true;
    if (startsLabs) refuseWindows();
    if (options.harm) return await scoreHarm(options);
    return await (options.variations ? scoreVariations(options) : score(options));
  } catch (error) {
    const { text, exitCode } = failureOf(error, args.includes('--debug'));
    process.stderr.write(text);
    return exitCode;
  }
}
