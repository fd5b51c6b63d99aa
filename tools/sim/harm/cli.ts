import { Command } from 'commander';
import { isSeedRange, seedsOf } from '../options.js';
import { describeOutcome } from './describe.js';
import { drawScenario } from './draw.js';
import { drawLimitedScenario } from './draw-limited.js';
import { harmedRequests, judge } from './oracle.js';
import type { Scenario } from './scenario.js';
import { startSimulator } from './simulator.js';
import { type JudgedGate, lossesAmong, summaryOf, summaryOfLimited } from './summary.js';

/** One seed in so many also runs without its faults, against providers with a rate limit. */
const HEALTHY_EVERY = 3;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- harm')
    .description('Runs the same simulated traffic with a gate and without one. Counts the gates that made an application lose a request.')
    .argument('[seeds...]', 'SEED or FIRST-LAST (default: 0-199)')
    .option('--verbose', 'print every seed')
    .option('--requests', 'also print every chat, with the failure counts of its node')
    .option('--allow-misses <n>', 'exit 0 if at most so many gates on broken clusters made an application lose a request', Number, 0)
    .option('--checkout <folder>', 'the built checkout whose runner is simulated', root)
    .parse(args, { from: 'user' });
  if (!command.args.every(isSeedRange)) command.error('Failed to read the seeds. Please write them as 7 or 0-199.', { exitCode: 64 });
  const { verbose, requests, allowMisses, checkout } = command.opts<{
    verbose?: true;
    requests?: true;
    allowMisses: number;
    checkout: string;
  }>();
  const gates: JudgedGate[] = [];
  const limited: JudgedGate[] = [];
  const descriptions: string[] = [];
  const simulator = await startSimulator(root, checkout);
  async function judgeSeed(seed: number, scenario: Scenario): Promise<JudgedGate> {
    const outcome = await simulator.run(scenario).catch((cause: unknown) => {
      throw new Error(`Failed to simulate seed ${seed}. Please see the cause.`, { cause });
    });
    const judgement = judge(scenario, outcome);
    const hasPromptError = scenario.behaviours?.some(({ ifPromptHas }) => ifPromptHas !== undefined) ?? false;
    if (judgement === 'harm' || verbose || requests) descriptions.push(describeOutcome(scenario, outcome, requests));
    return { seed, judgement, lostRequests: harmedRequests(outcome).length, hasPromptError, exitCode: outcome.exitCode };
  }
  try {
    for (const seed of seedsOf(command.args)) {
      gates.push(await judgeSeed(seed, drawScenario(seed)));
      if (seed % HEALTHY_EVERY === 0) limited.push(await judgeSeed(seed, drawLimitedScenario(seed)));
    }
  } finally {
    await simulator.stop();
  }
  print([...summaryOf(gates), summaryOfLimited(limited), ...descriptions].join('\n'));
  return lossesAmong(gates) <= allowMisses && lossesAmong(limited) === 0 ? 0 : 1;
}
