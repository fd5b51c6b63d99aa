import { difference, isSubset } from 'es-toolkit';
import { casesWithIds } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding, SpecFailure } from '../../model/finding.js';
import { identify, knownFormsOf } from '../../model/fingerprint.js';
import { utcDateOf } from '../../model/reprieve.js';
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
  const knownSpecs = earlier.flatMap((known) => known.specs ?? []);
  return isMoreSevere || !isSubset(knownSpecs, specs);
}

/** All server errors count as one failure, because the same outage gives 500 on one day and 503 on the next. */
const failureKey = ({ spec, expectation, status = 0 }: SpecFailure): string => JSON.stringify([spec, expectation, Math.min(status, 500)]);

/** Names what fails now and did not then. The JSON of an earlier version names no expectations or no conditions, and so covers all. */
function newExpectations({ unmet = [] }: Finding, earlier: readonly Known[]): readonly string[] {
  const allFailuresOf = ({ specs }: Known) => unmet.filter(({ spec }) => specs?.includes(spec));
  const known = earlier.flatMap((finding) => finding.unmet ?? allFailuresOf(finding));
  return unmet.flatMap((failure) => {
    const { conditions = [] } = failure;
    const before = known.filter((one) => failureKey(one) === failureKey(failure));
    if (before.length === 0) return expectationName(failure);
    const knownConditions = before.flatMap((one) => one.conditions ?? conditions);
    return difference(conditions, knownConditions).map((condition) => `${expectationName(failure)} (${condition})`);
  });
}

function testName({ ctx }: RunView, { test }: JudgedCase): string {
  const spec = specOf(ctx.cluster, test);
  const subject = test.route ?? test.part;
  const builtInName = subject === undefined ? test.check : `${test.check} ${subject}`;
  const name = spec === undefined ? builtInName : `"${spec.name}"`;
  return test.node === undefined ? name : `${name} on ${test.node}`;
}

function newlyFailedTests(view: RunView | undefined, finding: Finding, ids: readonly CaseId[], baseline: Baseline): readonly string[] {
  if (view === undefined || baseline.view === undefined) return [];
  return newFailuresOf(view, finding, casesWithIds(view, ids), baseline.view).map((judged) => testName(view, judged));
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
    const isInBaseline = known.some((one) => earlier.includes(one));
    if (!isInBaseline || isWorse(finding, earlier)) return finding;
    const waivedIds = waived.flatMap(({ cases }) => cases);
    const unwaivedIds = difference(cause?.cases ?? [], waivedIds);
    const uncovered = [...newExpectations(finding, earlier), ...newlyFailedTests(run?.view, finding, unwaivedIds, baseline)];
    if (uncovered.length > 0) return withUncovered(finding, 'baseline', uncovered);
    return { ...finding, waived: { reason: 'it is not new', expires: utcDateOf(now), baseline: baseline.name } };
  });
}
