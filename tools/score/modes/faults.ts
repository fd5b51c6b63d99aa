import { randomInt } from 'node:crypto';
import { availableParallelism, freemem } from 'node:os';
import { env, stderr, stdout } from 'node:process';
import { onInterrupt, plural, takesColor } from 'aisbf-check/commands';
import type { EngineName, NodeKindName } from '../../../packages/lab/src/model/lab-options.js';
import { omitUndefined } from '../../../packages/lab/src/support/omit-undefined.js';
import { type Allowance, isAllowed } from '../allowance.js';
import { caseName, isFaultCasePassed, isHealthyCasePassed, sizeText } from '../case.js';
import type { ScoreOptions } from '../plan.js';
import { runScore, type ScoreProgress } from '../run-score.js';
import { scoreText, scoreTotals } from '../score-text.js';
import { unforeseenText, unforeseenTotals } from '../unforeseen-text.js';
import { scoreWithMatchingRulesDisabled, type UnforeseenOutcome } from '../without-signature.js';

export interface ScoreCommandOptions extends Allowance {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  readonly release?: string;
  readonly repair?: boolean;
  readonly fault: readonly string[];
  readonly sample?: number;
  /** Injects each fault at one random target instead of every target. */
  readonly oneTarget?: boolean;
  /** Gives each lab a random number of nodes, identities and routes. */
  readonly drawnSizes?: boolean;
  /** The number of labs without a fault, which reveal false positives. */
  readonly healthy?: number;
  readonly seed?: number;
  /** How many times each fault with parameters is injected, each time with random values. */
  readonly draws?: number;
  /** Background traffic, in requests per second. */
  readonly otherClients?: number;
  /** The budget of chat completions for each run. */
  readonly completions?: number;
  readonly jobs?: number;
  readonly records?: string;
  /** A folder of stored runs. See {@link scoreStoredRuns}. */
  readonly withoutSignature?: string;
  readonly harm?: true;
  readonly variations?: true;
  readonly variation: readonly string[];
  readonly pairs?: number;
  readonly judgeOnly?: true;
  readonly repeatWrong?: true;
  readonly json?: true;
}

/** The memory that a lab with 3 nodes needs. */
const LAB_MEMORY_BYTES = { fake: 700e6, real: 1300e6 } as const;
const MAX_JOBS = 8;
const DEFAULT_HEALTHY_LABS = { fake: 20, real: 5 } as const;

/** Returns how many labs to run at once: 1 per core, or 1 per 2 cores for real nodes and containers, limited by the free memory. */
export function concurrentLabCount({ engine, nodeKind }: ScoreCommandOptions): number {
  const cores = availableParallelism();
  const byCores = nodeKind === 'real' || engine === 'docker' ? Math.floor(cores / 2) : cores;
  return Math.max(1, Math.min(MAX_JOBS, byCores, Math.floor(freemem() / LAB_MEMORY_BYTES[nodeKind])));
}

function createProgressPrinter(): ScoreProgress {
  const counts = { done: 0, total: 0 };
  const printCase = (passed: boolean, text: string): void => {
    counts.done += 1;
    stderr.write(`score: ${counts.done}/${counts.total} ${passed ? '✓' : '✗'} ${text}\n`);
  };
  return {
    planned(faults, healthy) {
      counts.total = faults + healthy;
      stderr.write(`score: ${plural(faults, 'fault')} to inject, ${plural(healthy, 'healthy lab')}\n`);
    },
    fault(outcome) {
      const { seconds } = outcome;
      printCase(isFaultCasePassed(outcome), `${caseName(outcome)} (${seconds} s)${outcome.failed === null ? '' : `: ${outcome.failed}`}`);
    },
    healthy(outcome) {
      printCase(isHealthyCasePassed(outcome), `healthy, ${outcome.options.contract}: ${sizeText(outcome.options)}`);
    },
  };
}

/**
 * Implements `--without-signature`, which tests how well the diagnosis locates faults that it has no rule for. No lab is started.
 * Each stored run in the folder is diagnosed again, without the rules that recognise the run's fault.
 * @returns 0 if the required share of faults was still located, otherwise 1
 */
async function scoreStoredRuns(folder: string, { json }: ScoreCommandOptions): Promise<number> {
  const outcomes: UnforeseenOutcome[] = [];
  for await (const outcome of scoreWithMatchingRulesDisabled(folder)) outcomes.push(outcome);
  const totals = unforeseenTotals(outcomes);
  stdout.write(json ? `${JSON.stringify({ version: 1, totals, faults: outcomes }, null, 2)}\n` : unforeseenText(outcomes));
  return totals.every(({ isEnough }) => isEnough) ? 0 : 1;
}

export function scorePlanOf(options: ScoreCommandOptions): ScoreOptions {
  const seed = options.seed ?? randomInt(2 ** 31);
  // By default, no healthy labs run if the user asked for specific faults or for faults with random parameters (`--draws`).
  const isFaultsOnly = options.fault.length > 0 || options.draws !== undefined;
  const defaultHealthyLabs = isFaultsOnly ? 0 : DEFAULT_HEALTHY_LABS[options.nodeKind];
  return {
    engine: options.engine,
    nodeKind: options.nodeKind,
    repair: options.repair ?? false,
    faults: options.fault,
    ...omitUndefined({ sample: options.sample }),
    oneTarget: options.oneTarget ?? false,
    drawnSizes: options.drawnSizes ?? false,
    healthy: options.healthy ?? defaultHealthyLabs,
    otherClients: options.otherClients ?? 0,
    ...omitUndefined({ completions: options.completions }),
    seed,
    draws: options.draws ?? 0,
    jobs: Math.max(1, options.jobs ?? concurrentLabCount(options)),
    ...omitUndefined({ release: options.release, records: options.records }),
  };
}

/** @returns 1 if more cases were missed than allowed. A miss is a fault that was diagnosed wrongly, or a healthy lab with a finding */
export async function score(options: ScoreCommandOptions): Promise<number> {
  if (options.withoutSignature !== undefined) return await scoreStoredRuns(options.withoutSignature, options);
  const plan = scorePlanOf(options);
  const { seed } = plan;
  stderr.write(`score: seed ${seed}, at most ${plural(plan.jobs, 'lab')} at once (${plan.nodeKind} nodes, ${plan.engine})\n`);
  using interrupt = onInterrupt(stderr);
  const result = await runScore(plan, createProgressPrinter(), interrupt.signal);
  const { engine, nodeKind } = plan;
  const document = { version: 1, seed, engine, nodeKind, release: options.release ?? null, totals: scoreTotals(result), ...result };
  stdout.write(options.json ? `${JSON.stringify(document, null, 2)}\n` : scoreText(result, takesColor(stdout, env)));
  const finished = interrupt.signal.aborted === false;
  const missedFaults = result.faults.filter((outcome) => !isFaultCasePassed(outcome)).map((fault) => ({ fault }));
  const falseAlarms = result.healthy.filter((outcome) => !isHealthyCasePassed(outcome)).map(() => ({}));
  return finished && isAllowed([...missedFaults, ...falseAlarms], options) ? 0 : 1;
}
