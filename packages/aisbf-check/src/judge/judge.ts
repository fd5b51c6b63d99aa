import type { Check, CheckContext } from '../checks/core/check.js';
import { judgeCase } from '../checks/core/judge-case.js';
import type { Responses } from '../checks/core/judging.js';
import { type Replayed, replayRounds } from '../checks/core/replay-rounds.js';
import { soleCallersIn } from '../checks/core/sole-callers.js';
import type { Contract } from '../contracts/contract.js';
import { type CaseId, caseId } from '../model/case-id.js';
import type { Observation } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { Factors } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import { basisOf } from './basis.js';
import { hasLegacyWrites } from './legacy-writes.js';
import { mergedView } from './merged-view.js';
import { withoutOwnDelays } from './observer/without-own-delays.js';
import { repeatsOf, withoutRepeats, withRepeats } from './repeats.js';
import type { JudgedCase, RunView } from './run-view.js';

/** Gives the contract that a record was made under, by its id and release. */
export type ContractOf = (id: Contract['id'], release: string, quirks?: readonly string[]) => Contract;

/** The last observation of each key: a later attempt replaces an earlier one. */
export function seenOf(observations: readonly Observation[]): Responses {
  const byKey = new Map(observations.map((observation) => [observation.question.key, observation]));
  return { get: (key) => byKey.get(key), all: () => byKey.values() };
}

function contractIdOf(record: RunRecord): Contract['id'] {
  const named = record.decided?.contract ?? record.started.cluster.contract;
  return named === 'playbook' ? 'playbook' : 'aisbf-0.99';
}

const cannotTell = (reason: string): TestResult => ({ status: 'unknown', code: 'inconclusive', reason, evidence: [], data: {} });

const words = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** In a run that was cut off, what was still to be asked is not a result; a failure already seen stays one. */
function afterInterruption(result: TestResult, missing: number, seen: Responses): TestResult {
  const standsOnResponses = result.evidence.length > 0 && result.evidence.every((key) => seen.get(key) !== undefined);
  if (result.status === 'fail' && standsOnResponses) return result;
  return {
    status: 'not-evaluated',
    code: 'withheld',
    reason: `the run ended before ${missing} of its probes were sent`,
    evidence: [],
    data: { because: 'interrupted' },
    ...omitUndefined({ factors: result.factors }),
  };
}

/** A test case of a check that this version has, and its result is not known yet. */
interface Open {
  readonly check: Check;
  readonly cell: TestCase;
}

function resultOf({ check }: Open, replayed: Replayed<TestResult>, seen: Responses, whole: boolean): TestResult {
  if (replayed.kind === 'threw') return cannotTell(`the check '${check.id}' failed while judging: ${words(replayed.error)}`);
  const { value, missing } = replayed;
  return whole || missing === 0 ? value : afterInterruption(value, missing, seen);
}

/** Judges test cases over the responses of the record, as the run did: side by side, and round by round. */
function resultsOf(open: readonly Open[], ctx: CheckContext, record: RunRecord, seen: Responses): ReadonlyMap<CaseId, TestResult> {
  const whole = record.ended !== undefined && record.ended.interrupted === undefined;
  const replayed = replayRounds(
    open.map(({ check, cell }) => judgeCase(check, cell, ctx)),
    record.observations,
  );
  return new Map(
    open.flatMap((one, place) =>
      replayed[place] === undefined ? [] : [[caseId(one.cell), resultOf(one, replayed[place], seen, whole)] as const],
    ),
  );
}

const factorsOf = (testCase: TestCase, result: TestResult): Factors => ({
  ...omitUndefined({ node: testCase.node, identity: testCase.identity, route: testCase.route, entry: testCase.entry }),
  ...result.factors,
});

export function withBasis(testCase: JudgedCase, seen: Responses): JudgedCase {
  const { verdict } = testCase;
  const basis = verdict.status === 'fail' || verdict.status === 'unknown' ? basisOf(verdict, seen) : undefined;
  return basis === undefined ? testCase : { ...testCase, basis };
}

/**
 * Judges every planned test case of a record. Pure: the same record gives the same results. A check that throws, or one that this
 * version does not have, gives `unknown`; in a run that was cut off, test cases with requests not yet answered are `not-evaluated`.
 *
 * @param known what the run itself concluded, which need not be worked out again
 */
export function judgeRecord(
  record: RunRecord,
  checks: readonly Check[],
  contractOf: ContractOf,
  known: ReadonlyMap<CaseId, TestResult> = new Map(),
): RunView {
  const { merged } = record;
  if (merged !== undefined)
    return mergedView(
      record,
      merged,
      merged.parts.map((part) => judgeRecord(part, checks, contractOf)),
    );
  const { cluster, seed } = record.started;
  const contract = contractOf(contractIdOf(record), record.decided?.release ?? cluster.release ?? '', record.decided?.quirks);
  const soleCallers = record.planned === undefined ? undefined : soleCallersIn(record.planned);
  const ctx: CheckContext = {
    cluster,
    contract,
    seed,
    ...omitUndefined({ soleCallers }),
    ...(hasLegacyWrites(record.started) ? { legacyWrites: true } : {}),
  };
  const all = seenOf(record.observations);
  const seen = withoutRepeats(record, all);
  const repeats = repeatsOf(record, ctx, all);
  const byId = new Map(checks.map((check) => [check.id, check]));
  const results = new Map([...known, ...(record.judged ?? []).map(({ cell, verdict }) => [cell, verdict] as const)]);
  const planned = record.planned?.cells ?? [];
  const open = planned.flatMap((cell) => {
    const check = byId.get(cell.check);
    return check === undefined || results.has(caseId(cell)) ? [] : [{ check, cell }];
  });
  const judged = resultsOf(open, ctx, record, seen);
  const cases = planned.map((cell): JudgedCase => {
    const [id, check] = [caseId(cell), byId.get(cell.check)];
    const verdict =
      results.get(id) ??
      judged.get(id) ??
      cannotTell(`there is no check '${cell.check}' here: it belongs to another version, or it is your own and its file was not found`);
    const one = { id, cell, factors: factorsOf(cell, verdict), verdict };
    return check === undefined ? one : withRepeats(one, repeats(check, cell));
  });
  return { record, ctx, cells: withoutOwnDelays(cases, seen, record.ended?.observer).map((testCase) => withBasis(testCase, all)), seen };
}
