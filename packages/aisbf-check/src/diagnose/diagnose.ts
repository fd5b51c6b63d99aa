import { isEqual, once, partition } from 'es-toolkit';
import { casesNamed, didNotPass, unique } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { severityRank } from '../model/severity.js';
import { gapsIn, isNarrowed } from '../record/gaps.js';
import { decisiveRequest } from './describe/decisive-request.js';
import { evidenceOf } from './describe/evidence.js';
import { failedRequest } from './describe/failed-request.js';
import { observedSymptom } from './describe/observed-symptom.js';
import { withQuotedError } from './describe/quoted-error.js';
import { narrowedTo, selectionFor } from './describe/selection-for.js';
import { withTimeouts } from './describe/timeout-facts.js';
import type { Cause, Diagnosis } from './diagnosis.js';
import { withPattern } from './facts/shown-patterns.js';
import { withoutCases } from './facts/without-cases.js';
import { isAttributed } from './locate/cases/attributed-claim.js';
import { attributionsOf } from './locate/cases/remainder.js';
import { mustHaveResult, withSeverityOfRoutes } from './policy/declared-routes.js';
import { applyWaivers } from './policy/waivers.js';
import { withAspects } from './resolve/aspects.js';
import { claimsAcross } from './resolve/claims-across.js';
import { locatedClaims } from './resolve/located-claims.js';
import { missingResults } from './resolve/missing-results.js';
import { resolveClaims } from './resolve/resolve.js';
import type { Claim, Rule } from './rule.js';
import { coverageFindingsOf } from './rules/coverage.js';
import { claimsForExceededLimits } from './rules/exceeded-limits.js';
import { claimsForFlakyTests } from './rules/flaky-tests.js';
import { allRules } from './rules/registry.js';
import { diagnoseShard } from './rules/shard-finding.js';
import { claimsForSkippedRoutes } from './rules/skipped-routes.js';
import { attachSpecsToClaims } from './specs/known-causes.js';
import { withoutSpecs } from './specs/spec-cases.js';
import { claimsForSpecs, isSpecClaim } from './specs/spec-claims.js';

function findingOf(view: RunView, claim: Claim): Finding {
  const { facts: _facts, ...finding } = claim.finding;
  const next = once(() => finding.next ?? failedRequest(view, claim) ?? decisiveRequest(view, claim));
  return {
    ...finding,
    symptom: observedSymptom(view, claim),
    // Many callers only compare findings, so the command is built when it is first read.
    get next() {
      return next();
    },
    evidence: evidenceOf(view, claim),
    checks: unique(casesNamed(view, claim.explains).map((testCase) => testCase.cell.check)),
    waived: null,
  };
}

const explainedBy = (claims: readonly Claim[]): ReadonlySet<CaseId> => new Set(claims.flatMap(({ explains }) => explains));

function proposedBy(view: RunView, rules: readonly Rule[]): readonly Claim[] {
  const claimsFrom = (one: RunView): readonly Claim[] => rules.flatMap((rule) => rule.propose(one)).map((claim) => withAspects(one, claim));
  return view.vantages === undefined ? claimsFrom(view) : claimsAcross(view.vantages, claimsFrom);
}

/** The claims of definitions and rules that account for what failed. */
export function claimsByRules(view: RunView, rules: readonly Rule[] = allRules): readonly Claim[] {
  const [exclusiveRules, otherRules] = partition(rules, ({ isExclusive }) => isExclusive === true);
  const exclusive = proposedBy(view, exclusiveRules);
  const rest = withoutCases(view, explainedBy(exclusive));
  const resolved = resolveClaims(rest, proposedBy(rest, otherRules));
  return [...exclusive, ...resolved, ...claimsForExceededLimits(rest, explainedBy(resolved))];
}

/** What a diagnosis claims. To locate what no rule explains takes longer than all rules, so it is done when somebody asks for it. */
interface Claims {
  readonly byRules: readonly Claim[];
  /** Those of rules, and those of the attribution for the rest. */
  readonly all: () => readonly Claim[];
}

/** Adds claims for the failed probes that no failed test case stands for: those that skipped a route, and those that passed at the second try. */
function withHiddenFailures(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const known = claims.map(({ finding, explains }) => ({ finding, cells: explains }));
  const explained = explainedBy(claims);
  const forSkippedRoutes = claimsForSkippedRoutes(view, () => new Set([...explained, ...missingResults(view, known)]));
  return [...claims, ...forSkippedRoutes, ...claimsForFlakyTests(view, claims)];
}

function claimsIn(view: RunView, rules: readonly Rule[]): Claims {
  const builtIn = withoutSpecs(view);
  const byRules = claimsByRules(builtIn, rules);
  const all = once(() => {
    const located = locatedClaims(builtIn, attributionsOf(builtIn, explainedBy(byRules)));
    const ofChecks = [...byRules, ...located].map((claim) => withSeverityOfRoutes(builtIn, claim));
    const claims = attachSpecsToClaims(view, ofChecks);
    return withHiddenFailures(view, [...claims, ...claimsForSpecs(view, explainedBy(claims))]);
  });
  return { byRules, all };
}

/** A warning does not fail the run, so it cannot excuse a declared route or a spec that has no result. */
function excusedBy(view: RunView, { finding, cells }: Cause): readonly CaseId[] {
  if (finding.severity !== 'warning' || finding.waived !== null) return cells;
  return casesNamed(view, cells).flatMap((testCase) => (mustHaveResult(view, testCase) && didNotPass(testCase) ? [] : testCase.id));
}

/** True if a finding says only that some requests fail at a component, in no order. That rests on failure rates alone. */
const hasNoKnownPattern = ({ id, pattern }: Finding): boolean => id === 'requests-fail' && (pattern === 'some' || pattern === 'by-worker');

/** The fewest checks that lead to a finding again. Undefined where it takes all, or where its rule knows a better way to show it. */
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
 * From a judged record to findings: definitions and rules make claims, the surest are taken one after the other, the rest
 * goes to attribution by failure rates, and what is left is an `unattributed` finding. Pure.
 *
 * @param now decides which waivers still hold
 */
export function diagnoseFully(
  view: RunView,
  now: Date,
  rules: readonly Rule[] = allRules,
): Diagnosis & { readonly causes: readonly Cause[] } {
  if (view.record.started.shard !== undefined) return diagnoseShard(view, view.record.started.shard);
  const claims = claimsIn(view, rules).all();
  const builtIn = withoutSpecs(view);
  const findings = applyWaivers(
    view.ctx.cluster,
    [
      ...claims.map((claim) =>
        findingOf(view, withTimeouts(view, isSpecClaim(claim) ? claim : withPattern(builtIn, withQuotedError(builtIn, claim)))),
      ),
      ...coverageFindingsOf(view),
    ],
    now,
    isNarrowed(view.record.started) || gapsIn(view.record).length > 0,
  );
  // Waivers mark findings in their places and add their own after them.
  const causes = claims.flatMap((claim, at): readonly Cause[] =>
    findings[at] === undefined
      ? []
      : [
          {
            finding: findings[at],
            cells: claim.explains,
            restsOn: claim.restsOn,
            ...((isAttributed(claim) || isSpecClaim(claim) || hasNoKnownPattern(findings[at])) && { isCorrelation: true }),
            ...(findings[at].id === 'requests-fail' && { isGeneral: true }),
          },
        ],
  );
  return {
    findings: [...findings].sort(bySeverity),
    explained: new Set([...causes.flatMap((cause) => excusedBy(view, cause)), ...missingResults(view, causes)]),
    causes,
  };
}

/** {@link diagnoseFully}, the findings only. */
export function diagnose(view: RunView, now: Date): readonly Finding[] {
  return diagnoseFully(view, now).findings;
}
