import { isEqual, once } from 'es-toolkit';
import { isWatch, probesBy, targetOf } from '../../changes/sources.js';
import type { Check } from '../../checks/core/check.js';
import { contractOf } from '../../contracts/registry.js';
import { isGeneralEvidence } from '../../contracts/spec-traffic.js';
import { diagnoseFully } from '../../diagnose/diagnose.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import { judgeRecord } from '../../judge/judge.js';
import type { RunView } from '../../judge/run-view.js';
import type { FactorName, Finding, Suspect } from '../../model/finding.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Interim } from '../../probe/interim.js';
import { hasRedisKeptKeys, isOfTime, standingOf } from './standing.js';
import { type Witnesses, witnessesIn } from './witnesses.js';

const suspects = ({ culprits }: Finding, factor: FactorName): boolean => culprits.some((one) => one.factor === factor);

const isOutage = (finding: Finding): boolean =>
  suspects(finding, 'node') && (finding.pattern === 'outages' || finding.pattern === 'stopped');

/** It names a cause and has no alternative. A correlation is only the best fit so far: a later result may name what is behind it. */
const isDefinite = ({ finding, isCorrelation }: Cause): boolean =>
  isCorrelation !== true && finding.culprits.length > 0 && finding.rivals.length === 0;

/** A cache may lose any entry, so missing ones count against nodes only after the cache itself is judged, or has kept ours. */
function awaitsCache(finding: Finding, { openChecks }: Witnesses, checks: readonly Check[]): boolean {
  const isOfNodes = suspects(finding, 'everything') || suspects(finding, 'node');
  return isOfNodes && finding.layer === 'cache' && checks.some(({ id, layer }) => layer === 'cache' && openChecks.has(id));
}

/** A released node stands still while it waits for a store, so its pauses count only after the stores are judged. */
const awaitsStores = (finding: Finding, { openChecks }: Witnesses, checks: readonly Check[]): boolean =>
  suspects(finding, 'node') &&
  finding.pattern === 'pauses' &&
  checks.some(({ id, layer }) => (layer === 'cache' || layer === 'database') && openChecks.has(id));

/** Components that responded to no probe at all. */
const silentIn = (view: RunView): readonly Suspect[] =>
  probesBy(view, targetOf)
    .filter(({ probes }) => probes.every((probe) => probe.outcome.kind === 'unanswered' || isWatch(probe)))
    .map(({ component }) => component);

/** The test cases of a cause that can be relied on. */
interface Support {
  readonly all: number;
  /** With a wrong response. */
  readonly strong: number;
  readonly late: number;
}

function supportOf({ finding, cells }: Cause, { ids, strong, late }: Witnesses, ended: Interim['verdicts']): Support {
  // A warning is not urgent, and often a side effect of a failure that shows later.
  const own = cells.filter((id) => ids.has(id) && (finding.severity !== 'warning' || ended.has(id)));
  return { all: own.length, strong: own.filter((id) => strong.has(id)).length, late: own.filter((id) => late.has(id)).length };
}

/** For how many milliseconds every look must have had a finding. Lost responses take longest: many causes begin with them. */
const AFTER_MS = { now: 0, lasts: 500, persists: 2000, never: Number.POSITIVE_INFINITY } as const;

/** A finding about specs is never certain early, because a later finding may explain it. So a look need not judge them. */
function withoutSpecTests(record: Interim['record']): Interim['record'] {
  const { planned, started } = record;
  if (planned === undefined || started.cluster.specs === undefined) return record;
  const cells = planned.cells.filter(({ check }) => check !== SPECS_CHECK);
  return { ...record, planned: { ...planned, cells }, observations: record.observations.filter(isGeneralEvidence) };
}

/** A finding of a run that is under way. */
export interface Candidate {
  readonly finding: Finding;
  /** It is certain once every look has had it for so many milliseconds. */
  readonly afterMs: number;
}

/**
 * The definite findings so far, and whether the rest of the run has a reason to change them. It diagnoses the run as if it ended now, so test cases
 * that wait for the end take part with the responses so far. It knows no finding and no check by name. Pure.
 *
 * @param now decides which waivers still hold
 * @param onlyOfTime keeps only findings about late or lost responses
 */
export function candidatesIn(
  { record, verdicts, isIdle }: Interim,
  checks: readonly Check[],
  now: Date,
  onlyOfTime: boolean,
): readonly Candidate[] {
  const view = judgeRecord(withoutSpecTests(record), checks, contractOf, verdicts);
  const witnesses = witnessesIn(view, verdicts, checks);
  const failed = new Set(view.cells.flatMap(({ id, verdict }) => (verdict.status === 'fail' ? [id] : [])));
  if (witnesses.ids.size + failed.size === 0) return [];
  const silent = once(() => silentIn(view));
  const byWitnesses = (cause: Cause): number => {
    const { finding, cells, restsOn = cells, isGeneral } = cause;
    if (awaitsCache(finding, witnesses, checks)) return AFTER_MS.never;
    const isOpen = finding.checks.some((id) => witnesses.openChecks.has(id));
    const { all, strong, late } = supportOf(cause, witnesses, verdicts);
    const isOfNode = suspects(finding, 'node');
    // The responses that are still to come may name it better; and one failure is no pattern.
    if ((isGeneral && !isIdle) || (isOfNode && finding.pattern !== undefined && all < 2)) return AFTER_MS.never;
    const isSilent = finding.culprits.every((suspect) => silent().some((one) => isEqual(one, suspect)));
    // In the first burst of a run any failure looks like an outage, so there its effects are not enough.
    const isProven = (!isOutage(finding) || restsOn.some((id) => witnesses.ids.has(id))) && (isSilent ? all > 0 : strong > late);
    // Requests under way may show the same elsewhere, or the contrary; open test cases may move a failure of all nodes to a shared component.
    if (isProven && (isIdle || isSilent) && !(isOpen && suspects(finding, 'everything'))) return AFTER_MS.now;
    if (finding.severity === 'warning') return AFTER_MS.never;
    const hasEnded = all > 0 && late === 0 && !isOpen;
    const isRepeated = all >= 2 && cells.filter((id) => failed.has(id)).length >= 2 && (isProven || !isOfNode);
    return hasEnded || isRepeated ? AFTER_MS.lasts : AFTER_MS.never;
  };
  const byStanding = (cause: Cause): number => {
    if (cause.isGeneral || isOutage(cause.finding) || awaitsStores(cause.finding, witnesses, checks)) return AFTER_MS.never;
    if (awaitsCache(cause.finding, witnesses, checks) && !hasRedisKeptKeys(view, cause)) return AFTER_MS.never;
    const standing = standingOf(view, cause, verdicts);
    return standing === undefined ? AFTER_MS.never : { responses: AFTER_MS.lasts, silences: AFTER_MS.persists }[standing];
  };
  const found = diagnoseFully(view, now)
    .causes.filter((cause) => isDefinite(cause) && (!onlyOfTime || isOfTime(view, cause)))
    .map((cause) => ({
      finding: cause.finding,
      afterMs: Math.min(byWitnesses(cause), byStanding(cause)),
      isSingle: cause.cells.length === 1,
    }));
  // A failure that is not understood yet may turn out to explain a single one beside it.
  const isUnsettled = found.some(
    ({ finding, afterMs, isSingle }) => afterMs > AFTER_MS.lasts && !isSingle && finding.severity !== 'warning',
  );
  return found.map(({ finding, afterMs, isSingle }) => ({ finding, afterMs: isSingle && isUnsettled ? AFTER_MS.never : afterMs }));
}
