import { isEqual, once } from 'es-toolkit';
import { isWatch, probesBy, targetOf } from '../../changes/sources.js';
import type { Check } from '../../checks/core/check.js';
import { contractOf } from '../../contracts/registry.js';
import { diagnoseFully } from '../../diagnose/diagnose.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import { judgeRecord } from '../../diagnose/judge.js';
import type { RunView } from '../../diagnose/rule.js';
import type { FactorName, Finding, Suspect } from '../../model/finding.js';
import type { Interim } from '../../probe/interim.js';
import { type Witnesses, witnessesIn } from './witnesses.js';

const suspects = ({ culprits }: Finding, factor: FactorName): boolean => culprits.some((one) => one.factor === factor);

/** It names a cause and has no alternative. A correlation is only the best fit so far: a later result may name what is behind it. */
const isDefinite = ({ finding, isCorrelation }: Cause): boolean =>
  isCorrelation !== true && finding.culprits.length > 0 && finding.rivals.length === 0;

/** A cache may lose any entry, so missing ones count against nodes only after the cache itself is judged. */
function awaitsCache(finding: Finding, { openChecks }: Witnesses, checks: readonly Check[]): boolean {
  const isOfNodes = suspects(finding, 'everything') || suspects(finding, 'node');
  return isOfNodes && finding.layer === 'cache' && checks.some(({ id, layer }) => layer === 'cache' && openChecks.has(id));
}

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

/** A finding of a run that is under way. */
export interface Candidate {
  readonly finding: Finding;
  /** `if-it-lasts`: it is certain if it was found a moment ago too. */
  readonly certain: 'now' | 'if-it-lasts' | 'no';
}

/**
 * The definite findings so far, and whether the rest of the run has a reason to change them. It diagnoses the run as if it ended now, so test cases
 * that wait for the end take part with the responses so far. It knows no finding and no check by name. Pure.
 *
 * @param now decides which waivers still hold
 */
export function candidatesIn({ record, verdicts, isIdle }: Interim, checks: readonly Check[], now: Date): readonly Candidate[] {
  const view = judgeRecord(record, checks, contractOf, verdicts);
  const witnesses = witnessesIn(view, verdicts, checks);
  if (witnesses.ids.size === 0) return [];
  const silent = once(() => silentIn(view));
  const failed = new Set(view.cells.flatMap(({ id, verdict }) => (verdict.status === 'fail' ? [id] : [])));
  const certaintyOf = (cause: Cause): Candidate['certain'] => {
    const { finding, cells, restsOn = cells, isGeneral } = cause;
    if (awaitsCache(finding, witnesses, checks)) return 'no';
    const isOpen = finding.checks.some((id) => witnesses.openChecks.has(id));
    const { all, strong, late } = supportOf(cause, witnesses, verdicts);
    const isOfNode = suspects(finding, 'node');
    // The responses that are still to come may name it better; and one failure is no pattern.
    if ((isGeneral && !isIdle) || (isOfNode && finding.pattern !== undefined && all < 2)) return 'no';
    const isSilent = finding.culprits.every((suspect) => silent().some((one) => isEqual(one, suspect)));
    // In the first burst of a run any failure looks like an outage, so there its effects are not enough.
    const isOutage = isOfNode && (finding.pattern === 'outages' || finding.pattern === 'stopped');
    const isProven = (!isOutage || restsOn.some((id) => witnesses.ids.has(id))) && (isSilent ? all > 0 : strong > late);
    // Requests under way may show the same elsewhere, or the contrary; open test cases may move a failure of all nodes to a shared component.
    if (isProven && (isIdle || isSilent) && !(isOpen && suspects(finding, 'everything'))) return 'now';
    if (finding.severity === 'warning') return 'no';
    const hasEnded = all > 0 && late === 0 && !isOpen;
    const isRepeated = all >= 2 && cells.filter((id) => failed.has(id)).length >= 2 && (isProven || !isOfNode);
    return hasEnded || isRepeated ? 'if-it-lasts' : 'no';
  };
  const found = diagnoseFully(view, now)
    .causes.filter(isDefinite)
    .map((cause) => ({ finding: cause.finding, certain: certaintyOf(cause), isSingle: cause.cells.length === 1 }));
  // A failure that is not understood yet may turn out to explain a single one beside it.
  const isUnsettled = found.some(({ finding, certain, isSingle }) => certain === 'no' && !isSingle && finding.severity !== 'warning');
  return found.map(({ finding, certain, isSingle }) => ({ finding, certain: isSingle && isUnsettled ? 'no' : certain }));
}
