import { Command, Option } from 'commander';
import { DEFAULT_RELEASE } from '../../../packages/fake-aisbf/src/releases.js';
import { isSeedRange, RELEASE_NAMES, seedsOf } from '../options.js';
import { describeOutcome } from './describe.js';
import { drawGates, type GateSet } from './draw-gates.js';
import { harmedRequests, isWronglyGreen, judge, lockedNodes } from './oracle.js';
import type { Scenario } from './scenario.js';
import { startSimulator } from './simulator.js';
import { isAcceptable, type JudgedGate, summaryOf } from './summary.js';

/** A lock does not expire, so later gates could add one on a further node. */
const GATES_AFTER_LOCK = 3;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

interface Options {
  readonly verbose?: true;
  readonly requests?: true;
  readonly json?: true;
  readonly allowMisses: number;
  readonly release: string;
  readonly checkout: string;
}

export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- harm')
    .description('Runs the same simulated traffic with a gate and without one. Counts lost requests, locks and wrong passes.')
    .argument('[seeds...]', 'SEED or FIRST-LAST (default: 0-199)')
    .option('--verbose', 'print every seed')
    .option('--requests', 'also print every chat, with the failure counts of its node')
    .option('--json', 'print a line of JSON after each gate, before the summary')
    .option('--allow-misses <n>', 'exit 0 if at most so many gates on broken clusters made an application lose a request', Number, 0)
    .addOption(new Option('--release <version>', 'the release of AISBF').choices(RELEASE_NAMES).default(DEFAULT_RELEASE))
    .option('--checkout <folder>', 'the built checkout whose runner is simulated', root)
    .parse(args, { from: 'user' });
  if (!command.args.every(isSeedRange)) command.error('Failed to read the seeds. Please write them as 7 or 0-199.', { exitCode: 64 });
  const { verbose, requests, json, allowMisses, release, checkout } = command.opts<Options>();
  const gates: JudgedGate[] = [];
  const descriptions: string[] = [];
  const simulator = await startSimulator(root, checkout);
  async function judgeGate(seed: number, set: GateSet, scenario: Scenario): Promise<JudgedGate> {
    const outcome = await simulator.run(scenario).catch((cause: unknown) => {
      throw new Error(`Failed to simulate seed ${seed}. Please see the cause.`, { cause });
    });
    const inRow = lockedNodes(scenario, [outcome]) === 1 ? await simulator.runGates(scenario, GATES_AFTER_LOCK) : [outcome];
    const judgement = judge(scenario, outcome);
    if ((judgement === 'harm' && set !== 'burst') || verbose || requests) descriptions.push(describeOutcome(scenario, outcome, requests));
    return {
      seed,
      set,
      judgement,
      lostRequests: harmedRequests(outcome).length,
      hasPromptError: scenario.behaviours?.some(({ ifPromptHas }) => ifPromptHas !== undefined) ?? false,
      exitCode: outcome.exitCode,
      isWronglyGreen: isWronglyGreen(scenario, outcome),
      metError: outcome.calls.some(({ gave }) => gave === scenario.behaviours?.[0]?.gives),
      startedCooldown: outcome.gateChats.some(({ cooldowns }) => cooldowns.length > 0),
      lockedNodes: lockedNodes(scenario, inRow),
    };
  }
  try {
    for (const seed of seedsOf(command.args)) {
      for (const [set, scenario] of drawGates(seed, release)) {
        gates.push(await judgeGate(seed, set, scenario));
        if (json) print(JSON.stringify(gates.at(-1)));
      }
    }
  } finally {
    await simulator.stop();
  }
  print([...summaryOf(gates), ...descriptions].join('\n'));
  return isAcceptable(gates, allowMisses) ? 0 : 1;
}
