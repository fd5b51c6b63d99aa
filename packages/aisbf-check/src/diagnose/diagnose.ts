import { isEqual, once, partition } from 'es-toolkit';
import { casesWithIds, didNotPass, unique } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { severityRank } from '../model/severity.js';
import { decisiveRequestCommand } from './describe/decisive-request.js';
import { evidenceOf } from './describe/evidence.js';
import { failedRequestCommand } from './describe/failed-request.js';
import { observedSymptom } from './describe/observed-symptom.js';
import { narrowedTo, selectionFor } from './describe/selection-for.js';
import { withTimeouts } from './describe/timeout-facts.js';
import type { Cause, Diagnosis } from './diagnosis.js';
import { withBothResponses } from './errors/both-responses.js';
import { withQuotedError } from './errors/quoted-error.js';
import { withFailurePattern } from './facts/failure-patterns.js';
import { withoutCases } from './facts/without-cases.js';
import { isAttributed } from './locate/cases/attributed-claim.js';
import { attributionsOf } from './locate/cases/remainder.js';
import { mustHaveResult, wasSpared, withSeverityOfRoutes, withSparedTargets } from './policy/declared-routes.js';
import { specFailuresIn } from './policy/spec-failures.js';
import { isUntested } from './policy/untested-waivers.js';
import { applyWaivers } from './policy/waivers.js';
import { withCasesBlockedByChats } from './resolve/aspects.js';
import { claimsAcrossVantages } from './resolve/claims-across.js';
import { withCommonSlowness } from './resolve/common-slowness.js';
import { enforceLaws } from './resolve/laws/laws.js';
import { locatedClaims } from './resolve/located-claims.js';
import { missingResults } from './resolve/missing-results.js';
import { resolveClaims } from './resolve/resolve.js';
import type { Claim, Rule } from './rule.js';
import { coverageFindingsOf } from './rules/coverage.js';
import { findingsOfMissingNodes, withDnsNodes, withoutClaimsOnDeparted } from './rules/dns-nodes.js';
import { claimsForExceededLimits } from './rules/exceeded-limits.js';
import { claimsForFlakyTests } from './rules/flaky-tests.js';
import { allRules } from './rules/registry.js';
import { diagnoseShard } from './rules/shard-finding.js';
import { claimsForSkippedRoutes } from './rules/skipped-routes.js';
import { attachSpecsToClaims } from './specs/known-causes.js';
import { withoutSpecs } from './specs/spec-cases.js';
import { claimsForSpecs, isSpecClaim } from './specs/spec-claims.js';
import { findingsOfUnclearSpecs } from './specs/unclear-specs.js';

function findingOf(view: RunView, claim: Claim): Finding {
  const { facts: _facts, ...finding } = claim.finding;
  const next = once(() => finding.next ?? failedRequestCommand(view, claim) ?? decisiveRequestCommand(view, claim));
  return {
    ...finding,
    symptom: observedSymptom(view, claim),
    // Many callers only compare findings, so the command is built when it is first read.
    get next() {
      return next();
    },
    evidence: { ...evidenceOf(view, claim), ...(claim.quote !== undefined && { quote: claim.quote }) },
    checks: unique(casesWithIds(view, claim.explains).map((testCase) => testCase.cell.check)),
    ...specFailuresIn(view, claim.explains),
    waived: null,
  };
}

const withErrors = (view: RunView, claim: Claim): Claim => withBothResponses(view, withQuotedError(view, claim));

const explainedBy = (claims: readonly Claim[]): ReadonlySet<CaseId> => new Set(claims.flatMap(({ explains }) => explains));

function proposedBy(view: RunView, rules: readonly Rule[]): readonly Claim[] {
  const claimsFrom = (vantage: RunView): readonly Claim[] =>
    rules.flatMap((rule) => rule.propose(vantage)).map((claim) => withCasesBlockedByChats(vantage, claim));
  return view.vantages === undefined ? claimsFrom(view) : claimsAcrossVantages(view.vantages, claimsFrom);
}

/** Exclusive rules run first, and the test cases that they explain are hidden from the other rules. */
export function claimsByRules(view: RunView, rules: readonly Rule[] = allRules): readonly Claim[] {
  const [exclusiveRules, otherRules] = partition(rules, ({ isExclusive }) => isExclusive === true);
  const exclusive = proposedBy(view, exclusiveRules);
  const remaining = withoutCases(view, explainedBy(exclusive));
  const resolved = resolveClaims(remaining, proposedBy(remaining, otherRules));
  return [...exclusive, ...resolved, ...claimsForExceededLimits(remaining, explainedBy(resolved))];
}

/** Statistical attribution takes longer than all rules together, so `all` computes it only on demand. */
interface Claims {
  readonly byRules: readonly Claim[];
  /** Returns the claims of the rules, and those of the statistical attribution for the remaining failures. */
  readonly all: () => readonly Claim[];
}

/** Adds claims for failed requests that made no test case fail: the route was skipped instead, or the test passed at the second try. */
function withHiddenFailures(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const causes = claims.map(({ finding, explains }) => ({ finding, cells: explains }));
  const explained = explainedBy(claims);
  const forSkippedRoutes = claimsForSkippedRoutes(view, () => new Set([...explained, ...missingResults(view, causes)]));
  return [...claims, ...forSkippedRoutes, ...claimsForFlakyTests(view, claims)];
}

/** The built-in checks are diagnosed without the specs, which are then matched with the causes that were found. */
function claimsIn(view: RunView, rules: readonly Rule[]): Claims {
  const builtInView = withoutSpecs(view);
  const byRules = claimsByRules(builtInView, rules);
  const all = once(() => {
    const byFailureRates = locatedClaims(builtInView, attributionsOf(builtInView, explainedBy(byRules)));
    const builtInClaims = withCommonSlowness(builtInView, [...byRules, ...byFailureRates]).map((claim) =>
      withSeverityOfRoutes(builtInView, claim),
    );
    const claims = attachSpecsToClaims(view, builtInClaims);
    return enforceLaws(view, withHiddenFailures(view, [...claims, ...claimsForSpecs(view, explainedBy(claims))]));
  });
  return { byRules, all };
}

/** A warning does not fail the run, so it cannot explain a test case that must have a result and did not pass. */
function casesCountingAsExplained(view: RunView, { finding, cells }: Cause): readonly CaseId[] {
  if (finding.severity !== 'warning' || finding.waived !== null) return cells;
  const needsStrongerFinding = (testCase: JudgedCase): boolean =>
    mustHaveResult(view, testCase) && didNotPass(testCase) && !wasSpared(view, testCase);
  return casesWithIds(view, cells)
    .filter((testCase) => !needsStrongerFinding(testCase))
    .map(({ id }) => id);
}

/** True if a finding says only that some requests fail at a component: without regularity (`some`), or on some of its worker processes. */
const isBasedOnFailureRatesAlone = ({ id, pattern }: Finding): boolean =>
  id === 'requests-fail' && (pattern === 'some' || pattern === 'by-worker');

/** Returns the fewest checks that reproduce a finding. Returns undefined if all checks are needed, or if the finding has its own `next` command. */
export function checksThatShow(view: RunView, { id, culprits }: Finding): readonly string[] | undefined {
  const claim = claimsIn(view, allRules)
    .all()
    .find(({ finding }) => finding.id === id && isEqual(finding.culprits, culprits));
  if (claim === undefined || claim.finding.next !== undefined) return undefined;
  return selectionFor(view, claim, (selection) => claimsIn(narrowedTo(view, selection), allRules).all()).checks;
}

const bySeverity = (a: Finding, b: Finding): number =>
  severityRank(b.severity) - severityRank(a.severity) ||
  Number(a.waived !== null) - Number(b.waived !== null) ||
  b.evidence.inside.failed - a.evidence.inside.failed;

/**
 * Rules propose claims, and the strongest are accepted one by one. The remaining failures are attributed by their failure rates. `now` decides which
 * waivers have expired.
 */
export function diagnoseFully(
  view: RunView,
  now: Date,
  rules: readonly Rule[] = allRules,
): Diagnosis & { readonly causes: readonly Cause[] } {
  // The results of a shard are incomplete, so it is diagnosed differently.
  if (view.record.started.shard !== undefined) return diagnoseShard(view, view.record.started.shard);
  const claims = withoutClaimsOnDeparted(view, claimsIn(view, rules).all());
  const builtInView = withoutSpecs(view);
  const describeClaim = (claim: Claim): Finding => {
    const detailed = isSpecClaim(claim) ? withErrors(view, claim) : withFailurePattern(builtInView, withErrors(builtInView, claim));
    return findingOf(view, withSparedTargets(view, withTimeouts(view, detailed)));
  };
  const described = withDnsNodes(view.ctx.cluster, claims.map(describeClaim));
  const beforeWaivers = [
    ...described,
    ...findingsOfMissingNodes(view.ctx.cluster),
    ...coverageFindingsOf(view),
    ...findingsOfUnclearSpecs(view, claims),
  ];
  const findings = applyWaivers(view.ctx.cluster, beforeWaivers, now, (waiver) => isUntested(view, waiver));
  // applyWaivers keeps the order and only appends findings, so each claim has the index of its finding.
  const causes = claims.flatMap((claim, index): readonly Cause[] => {
    const finding = findings[index];
    if (finding === undefined) return [];
    const restsOnFailureRates = isAttributed(claim) || isSpecClaim(claim) || isBasedOnFailureRatesAlone(finding);
    return [
      {
        finding,
        cells: claim.explains,
        restsOn: claim.restsOn,
        ...(restsOnFailureRates && { isCorrelation: true }),
        ...(finding.id === 'requests-fail' && { isGeneral: true }),
      },
    ];
  });
  return {
    findings: [...findings].sort(bySeverity),
    explained: new Set([...causes.flatMap((cause) => casesCountingAsExplained(view, cause)), ...missingResults(view, causes)]),
    causes,
  };
}

/** Returns only the findings of {@link diagnoseFully}. */
export function diagnose(view: RunView, now: Date): readonly Finding[] {
  return diagnoseFully(view, now).findings;
}
