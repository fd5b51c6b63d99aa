import type { Check, CheckContext } from '../../src/checks/core/check.js';
import { Drive } from '../../src/checks/core/drive.js';
import { judgeCase } from '../../src/checks/core/judge-case.js';
import type { Responses } from '../../src/checks/core/judging.js';
import { notSent } from '../../src/checks/core/not-sent.js';
import { allChecks } from '../../src/checks/registry.js';
import type { Cluster } from '../../src/cluster-file/cluster.js';
import { contractOf } from '../../src/contracts/registry.js';
import type { Observation } from '../../src/model/observation.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import { planRun } from '../../src/probe/plan.js';
import type { PlannedCase } from '../../src/probe/scheduler/collect-probes.js';
import { lowestPhase } from '../../src/probe/scheduler/phase.js';
import type { ShardOf } from '../../src/probe/shard.js';
import type { RunRecord } from '../../src/record/events.js';
import { spentBy } from '../../src/record/spent.js';
import { borrowed, type Rename, repeatsWord, sameForSamePrompt } from '../stored/borrowed.js';
import type { Edit } from '../stored/edits.js';

export interface PartOptions {
  /** What the cluster file says otherwise. */
  readonly cluster?: Partial<Cluster>;
  /** For nodes and models of that file which the record lacks. */
  readonly rename?: Rename;
  readonly checks?: readonly Check[];
  readonly shard?: ShardOf;
  readonly vantage?: string;
  readonly edits?: readonly Edit[];
}

const RUN = 'seed-1';

const fail = (error: unknown): never => {
  throw typeof error === 'string' ? new Error(error) : error;
};

/** What the test cases ask for, round by round, with what the edits make of it. */
function observe(cases: readonly PlannedCase[], ctx: CheckContext, startedMs: number, edits: readonly Edit[]): readonly Observation[] {
  const byKey = new Map<string, Observation>();
  const seen: Responses = { get: (key) => byKey.get(key), all: () => byKey.values() };
  const drive = new Drive();
  for (const { check, cell } of cases) drive.add(judgeCase(check, cell, ctx));
  for (let round = 1; ; round++) {
    const open = drive.advance(seen, (_, error) => fail(error));
    if (open.length === 0) return [...byKey.values()];
    for (const question of lowestPhase(open).flatMap((one): readonly ProbeRequest[] =>
      one.kind === 'bracket' ? [...one.stimuli, one] : [one],
    )) {
      if (byKey.has(question.key)) continue;
      let edited: Observation = { ...notSent(question), attempt: 1, round };
      for (const edit of edits) edited = { ...edited, ...edit(edited) };
      byKey.set(question.key, { ...edited, at: new Date(startedMs + edited.atMs).toISOString() });
    }
  }
}

/**
 * The record of a shard, of a vantage point or of a whole run that got the responses of a stored record. Each shard has a seed of its own, as
 * in a real run. It does not use `rerun`: that finds the corpus by `import.meta.url`, which the bundle of `bench:scale` lacks.
 */
export function partRecord(
  source: RunRecord,
  { cluster, rename, checks = allChecks, shard, vantage, edits = [] }: PartOptions = {},
): RunRecord {
  const { started, decided = fail('Failed to use the record: it names no contract. Please take a whole one.') } = source;
  const ctx: CheckContext = {
    cluster: { ...started.cluster, ...cluster },
    contract: contractOf('aisbf-0.99', decided.release, decided.quirks),
    seed: shard === undefined ? RUN : `${RUN}-${shard.index}`,
  };
  const { cells, notApplicable, worstCase, share } = planRun(checks, ctx, undefined, fail, shard);
  const unrecordedReads = sameForSamePrompt((outcome) => outcome.kind === 'withheld' && outcome.because === 'not-asked');
  const killed: RunRecord = {
    started: {
      ...started,
      seed: ctx.seed,
      cluster: ctx.cluster,
      checks: checks.map(({ id, version }) => ({ id, version })),
      ...(vantage === undefined ? {} : { vantage }),
      ...(shard === undefined ? {} : { shard: { ...shard, run: RUN } }),
    },
    decided,
    planned: { type: 'planned', cells: cells.map(({ cell }) => cell), notApplicable, worstCase, ...(share === undefined ? {} : { share }) },
    observations: observe(cells, ctx, Date.parse(started.at), [borrowed(source, rename), repeatsWord, unrecordedReads, ...edits]),
  };
  const { at = started.at, durationMs = 0 } = source.ended ?? {};
  return { ...killed, ended: { type: 'run-ended', at, durationMs, spent: spentBy(killed) } };
}
