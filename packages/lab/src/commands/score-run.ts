import { randomInt } from 'node:crypto';
import { availableParallelism, freemem } from 'node:os';
import type { Io } from 'aisbf-check/commands';
import { onInterrupt, takesColor } from 'aisbf-check/commands';
import type { EngineName, NodeKindName } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import { caseName, isQuiet, isRight, sizeText } from '../score/case.js';
import type { ScoreOptions } from '../score/plan.js';
import { runScore, type ScoreProgress } from '../score/run-score.js';
import { scoreText, totals } from '../score/score-text.js';
import { unforeseenText, unforeseenTotals } from '../score/unforeseen-text.js';
import { scoreWithoutSignature, type UnforeseenOutcome } from '../score/without-signature.js';

/** The options of `aisbf-check score` as commander reads them. */
export interface ScoreCommandOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  readonly release?: string;
  readonly repair?: boolean;
  readonly fault: readonly string[];
  readonly sample?: number;
  readonly oneTarget?: boolean;
  readonly drawnSizes?: boolean;
  readonly healthy?: number;
  readonly seed?: number;
  readonly draws?: number;
  readonly otherClients?: number;
  readonly completions?: number;
  readonly jobs?: number;
  readonly records?: string;
  readonly withoutSignature?: string;
  readonly variations?: true;
  readonly variation: readonly string[];
  readonly pairs?: number;
  readonly judgeOnly?: true;
  readonly repeatWrong?: true;
  readonly json?: true;
}

/** What a lab of three nodes takes. */
const LAB_BYTES = { fake: 700e6, real: 1300e6 } as const;
const MAX_JOBS = 8;

/** As many as there are cores, or half of that where nodes are slow to start; and no more than there is memory for. */
export function jobsFor({ engine, nodeKind }: ScoreCommandOptions): number {
  const cores = availableParallelism();
  const byCores = nodeKind === 'real' || engine === 'docker' ? Math.floor(cores / 2) : cores;
  return Math.max(1, Math.min(MAX_JOBS, byCores, Math.floor(freemem() / LAB_BYTES[nodeKind])));
}

function progressOn({ stderr }: Io): ScoreProgress {
  const counts = { done: 0, of: 0 };
  const line = (mark: boolean, text: string): void => {
    counts.done += 1;
    stderr.write(`score: ${counts.done}/${counts.of} ${mark ? '✓' : '✗'} ${text}\n`);
  };
  return {
    planned(faults, healthy) {
      counts.of = faults + healthy;
      stderr.write(`score: ${faults} faults at their targets, ${healthy} healthy labs\n`);
    },
    fault(outcome) {
      const { seconds, failed } = outcome;
      line(isRight(outcome), `${caseName(outcome)} (${seconds} s)${failed === null ? '' : `: ${failed}`}`);
    },
    healthy(outcome) {
      line(isQuiet(outcome), `healthy, ${outcome.options.contract}: ${sizeText(outcome.options)}`);
    },
  };
}

/** Diagnoses the stored records of a folder without the rules that know their faults: no lab is started. */
async function scoreStored(folder: string, { json }: ScoreCommandOptions, { stdout }: Io): Promise<number> {
  const outcomes: UnforeseenOutcome[] = [];
  for await (const outcome of scoreWithoutSignature(folder)) outcomes.push(outcome);
  const rows = unforeseenTotals(outcomes);
  stdout.write(json ? `${JSON.stringify({ version: 1, totals: rows, faults: outcomes }, null, 2)}\n` : unforeseenText(outcomes));
  return rows.every(({ isEnough }) => isEnough) ? 0 : 1;
}

/**
 * Scores the diagnosis on labs, or on what an earlier score has stored.
 * @returns 0 where every fault was found as it should be and every healthy lab was quiet, else 1
 */
export async function score(options: ScoreCommandOptions, io: Io): Promise<number> {
  if (options.withoutSignature !== undefined) return await scoreStored(options.withoutSignature, options, io);
  const seed = options.seed ?? randomInt(2 ** 31);
  const usual = options.nodeKind === 'real' ? 5 : 20;
  const plan: ScoreOptions = {
    engine: options.engine,
    nodeKind: options.nodeKind,
    repair: options.repair ?? false,
    faults: options.fault,
    ...omitUndefined({ sample: options.sample }),
    oneTarget: options.oneTarget ?? false,
    drawnSizes: options.drawnSizes ?? false,
    healthy: options.healthy ?? (options.fault.length > 0 || options.draws !== undefined ? 0 : usual),
    otherClients: options.otherClients ?? 0,
    ...omitUndefined({ completions: options.completions }),
    seed,
    draws: options.draws ?? 0,
    jobs: Math.max(1, options.jobs ?? jobsFor(options)),
    ...omitUndefined({ release: options.release, records: options.records }),
  };
  io.stderr.write(`score: seed ${seed}, ${plan.jobs} labs at once (${plan.nodeKind} nodes, ${plan.engine})\n`);
  using interrupt = onInterrupt(io.stderr);
  const result = await runScore(plan, progressOn(io), interrupt.signal);
  const { engine, nodeKind } = plan;
  const document = { version: 1, seed, engine, nodeKind, release: options.release ?? null, totals: totals(result), ...result };
  io.stdout.write(options.json ? `${JSON.stringify(document, null, 2)}\n` : scoreText(result, takesColor(io.stdout, io.env)));
  const finished = interrupt.signal.aborted === false;
  return finished && result.faults.every(isRight) && result.healthy.every(isQuiet) ? 0 : 1;
}
