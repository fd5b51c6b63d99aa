import { difference } from 'es-toolkit';
import { casesWithIds } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, SpecFailure } from '../../model/finding.js';
import { identify, knownFormsOf } from '../../model/fingerprint.js';
import { severityRank } from '../../model/severity.js';
import { specOf } from '../../specs/spec-of.js';
import { expectationName, withUncovered } from '../describe/spec-failures.js';
import type { Cause } from '../diagnosis.js';
import { newFailuresOf } from './new-failures.js';
import { waivedPartsOf } from './waivers.js';

/** An earlier run whose findings are already known. */
export interface Baseline {
  /** The display name of the file in which that run was recorded. */
  readonly name: string;
  readonly findings: readonly Finding[];
  /** The results of that run. Without them, a known finding is tolerated even if more nodes fail now. */
  readonly view?: RunView;
}

type Known = Pick<Finding, 'severity' | 'specs' | 'unmet'>;

function isWorse({ severity, specs = [] }: Finding, earlier: readonly Known[]): boolean {
  const isMoreSevere = earlier.every((one) => severityRank(severity) > severityRank(one.severity));
  return isMoreSevere || specs.some((spec) => !earlier.some((one) => one.specs?.includes(spec)));
}

/** All server errors count as one failure, because the same outage gives 500 on one day and 503 on the next. */
const failureKey = ({ spec, expectation, status = 0 }: SpecFailure): string => JSON.stringify([spec, expectation, Math.min(status, 500)]);

/** Names what fails now and did not then. The JSON of an earlier version names no expectations or no conditions, and so covers all. */
function newExpectations({ unmet = [] }: Finding, earlier: readonly Known[]): readonly string[] {
  const known = earlier.flatMap((one) => one.unmet ?? unmet.filter(({ spec }) => one.specs?.includes(spec)));
  return unmet.flatMap((failure) => {
    const { conditions = [] } = failure;
    const before = known.filter((one) => failureKey(one) === failureKey(failure));
    if (before.length === 0) return expectationName(failure);
    const added = difference(
      conditions,
      before.flatMap((one) => one.conditions ?? conditions),
    );
    return added.map((condition) => `${expectationName(failure)} (${condition})`);
  });
}

function testName({ ctx }: RunView, { cell }: JudgedCase): string {
  const spec = specOf(ctx.cluster, cell);
  const name = spec === undefined ? [cell.check, cell.route ?? cell.part ?? []].flat().join(' ') : `"${spec.name}"`;
  return cell.node === undefined ? name : `${name} on ${cell.node}`;
}

/**
 * Marks the findings that the baseline already had as waived: they stay listed, but do not fail the run. A finding is not marked if it became
 * worse, if a further test or condition fails, or if it was already waived in the baseline.
 * @param run the results that the findings explain. An unfinished run has none
 */
export function applyBaseline(
  findings: readonly Finding[],
  baseline: Baseline,
  now: Date,
  run?: { readonly view: RunView; readonly causes: readonly Cause[] },
): readonly Finding[] {
  const known = baseline.findings.filter(({ waived }) => waived === null).map((finding) => ({ ...finding, ...identify(finding) }));
  return findings.map((finding) => {
    if (finding.waived !== null) return finding;
    const cause = run?.causes.find((one) => one.finding === finding);
    // A waiver may cover one part of a merged finding, and the baseline the others.
    const waived = run && cause?.claim ? waivedPartsOf(run.view, cause.claim, now) : [];
    const earlier = knownFormsOf(identify(finding), [...known, ...waived]);
    if (!known.some((one) => earlier.includes(one)) || isWorse(finding, earlier)) return finding;
    const ids = difference(
      cause?.cells ?? [],
      waived.flatMap(({ cells }) => cells),
    );
    const tests =
      run &&
      baseline.view &&
      newFailuresOf(run.view, finding, casesWithIds(run.view, ids), baseline.view).map((test) => testName(run.view, test));
    const uncovered = [...newExpectations(finding, earlier), ...(tests ?? [])];
    if (uncovered.length > 0) return withUncovered(finding, 'baseline', uncovered);
    const today = now.toISOString().slice(0, 'YYYY-MM-DD'.length);
    return { ...finding, waived: { reason: 'it is not new', expires: today, baseline: baseline.name } };
  });
}
