import { Command } from 'commander';
import { isSeedRange, seedsOf } from '../options.js';
import { describeOutcome } from './describe.js';
import { drawScenario } from './draw.js';
import { harmedRequests, judge } from './oracle.js';
import { startSimulator } from './simulator.js';
import { type JudgedGate, lossesAmong, summaryOf } from './summary.js';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- harm')
    .description('Runs the same simulated traffic with a gate and without one. Counts the gates that made an application lose a request.')
    .argument('[seeds...]', 'SEED or FIRST-LAST (default: 0-199)')
    .option('--verbose', 'print every seed')
    .option('--requests', 'also print every chat, with the failure counts of its node')
    .option('--allow-misses <n>', 'exit 0 if at most so many gates made an application lose a request', Number, 0)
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
  const descriptions: string[] = [];
  const simulator = await startSimulator(root, checkout);
  try {
    for (const seed of seedsOf(command.args)) {
      const scenario = drawScenario(seed);
      const outcome = await simulator.run(scenario).catch((cause: unknown) => {
        throw new Error(`Failed to simulate seed ${seed}. Please see the cause.`, { cause });
      });
      const judgement = judge(scenario, outcome);
      const hasPromptError = scenario.behaviours?.some(({ ifPromptHas }) => ifPromptHas !== undefined) ?? false;
      gates.push({ seed, judgement, lostRequests: harmedRequests(outcome).length, hasPromptError });
      if (judgement === 'harm' || verbose || requests) descriptions.push(describeOutcome(scenario, outcome, requests));
    }
  } finally {
    await simulator.stop();
  }
  print([...summaryOf(gates), ...descriptions].join('\n'));
  return lossesAmong(gates) <= allowMisses ? 0 : 1;
}
