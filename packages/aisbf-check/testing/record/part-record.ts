import { pick } from 'es-toolkit';
import { allChecks } from '../../src/checks/registry.js';
import type { Cluster } from '../../src/cluster-file/cluster.js';
import { contractOf } from '../../src/contracts/registry.js';
import type { Check, CheckContext } from '../../src/engine/check.js';
import { CheckDriver } from '../../src/engine/check-driver.js';
import { judgeCase } from '../../src/engine/judge-case.js';
import type { Responses } from '../../src/engine/judging.js';
import { notSentPlaceholder } from '../../src/engine/not-sent.js';
import { recordedChoices } from '../../src/engine/recorded-choices.js';
import type { Observation } from '../../src/model/observation.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import type { RunRecord } from '../../src/record/events.js';
import { spentBy } from '../../src/record/spent.js';
import { planRun } from '../../src/runner/plan.js';
import type { PlannedCase } from '../../src/runner/scheduler/collect-probes.js';
import { lowestPhase } from '../../src/runner/scheduler/phase.js';
import type { ShardOf } from '../../src/runner/shard.js';
import { borrowed, type Rename, repeatsWord, sameForSamePrompt } from '../stored/borrowed.js';
import type { Edit } from '../stored/edits.js';

export interface PartOptions {
  /** Replaces keys of the recorded cluster file. */
  readonly cluster?: Partial<Cluster>;
  /** Maps nodes and models that the record lacks to those that it has. */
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

/** Simulates the runner: collects the probes that the test cases request, round by round, and lets the edits supply each response. */
function observe(cases: readonly PlannedCase[], ctx: CheckContext, startedMs: number, edits: readonly Edit[]): readonly Observation[] {
  const byKey = new Map<string, Observation>();
  const responses: Responses = { get: (key) => byKey.get(key), all: () => byKey.values() };
  const drive = new CheckDriver();
  for (const { check, test } of cases) drive.add(judgeCase(check, test, ctx));
  for (let round = 1; ; round++) {
    const open = drive.advance(responses, (_, error) => fail(error));
    if (open.length === 0) return [...byKey.values()];
    for (const question of lowestPhase(open).flatMap((one): readonly ProbeRequest[] =>
      one.kind === 'bracket' ? [...one.stimuli, one] : [one],
    )) {
      if (byKey.has(question.key)) continue;
      let edited: Observation = { ...notSentPlaceholder(question), attempt: 1, round };
      for (const edit of edits) edited = { ...edited, ...edit(edited) };
      byKey.set(question.key, { ...edited, at: new Date(startedMs + edited.atMs).toISOString() });
    }
  }
}

/**
 * Builds the run record of a shard, a vantage point or a complete run from the responses of a stored record. Each shard has its own seed, as
 * in a real run. It does not use `rerun`, which locates the corpus by `import.meta.url`: the bundled scale benchmark lacks that.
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
    ...pick(recordedChoices(started, undefined), ['legacyChats', 'legacyReads', 'legacyLogins', 'briefChats']),
    ...(started.salt !== undefined && { salt: started.salt }),
  };
  const { cases, notApplicable, worstCase, share } = planRun(checks, ctx, undefined, fail, shard);
  const unrecordedReads = sameForSamePrompt((outcome) => outcome.kind === 'withheld' && outcome.because === 'not-asked');
  const unfinished: RunRecord = {
    started: {
      ...started,
      seed: ctx.seed,
      cluster: ctx.cluster,
      checks: checks.map(({ id, version }) => ({ id, version })),
      ...(vantage === undefined ? {} : { vantage }),
      ...(shard === undefined ? {} : { shard: { ...shard, run: RUN } }),
    },
    decided,
    planned: { type: 'planned', cells: cases.map(({ test }) => test), notApplicable, worstCase, ...(share === undefined ? {} : { share }) },
    observations: observe(cases, ctx, Date.parse(started.at), [borrowed(source, rename), repeatsWord, unrecordedReads, ...edits]),
  };
  const { at = started.at, durationMs = 0 } = source.ended ?? {};
  return { ...unfinished, ended: { type: 'run-ended', at, durationMs, spent: spentBy(unfinished) } };
}
