import { isEqual, omit, partition, pick } from 'es-toolkit';
import { casesWithIds, didNotPass } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { severityRank } from '../model/severity.js';
import { mustHaveResult, wasSpared } from './claims/declared-routes.js';
import { textsOf } from './describe/claim-texts.js';
import { findingOf } from './describe/finding-of.js';
import { identitiesOf } from './describe/identities.js';
import { narrowedTo, selectionFor } from './describe/selection-for.js';
import type { Cause, Diagnosis } from './diagnosis.js';
import { failuresOfWrongPaths } from './facts/consistency-items.js';
import { missingResults } from './facts/missing-results.js';
import { withoutCases } from './facts/without-cases.js';
import { isAttributed } from './locate/cases/attributed-claim.js';
import { cappedByChecks } from './policy/check-severity.js';
import { applyWaivers } from './policy/waivers.js';
import { withCasesBlockedByChats } from './resolve/blocked-cases.js';
import { explainedBy } from './resolve/claim-helpers.js';
import { claimsAcrossVantages } from './resolve/claims-across.js';
import { PASSES, type Pass } from './resolve/passes.js';
import type { Claim, Rule } from './rule.js';
import { coverageFindingsOf } from './rules/coverage.js';
import { findingsOfMissingNodes, withNodeAddresses } from './rules/dns-nodes.js';
import { allRules } from './rules/registry.js';
import { diagnoseShard } from './rules/shard-finding.js';
import { withSpecsAsRouteCalls } from './specs/route-calls.js';
import { isSpecClaim } from './specs/spec-claims.js';
import { findingsOfUnclearSpecs, isCoveredByDroppedFieldClaims } from './specs/unclear-specs.js';

/** A user's rule may give the claim of a built-in one other texts, which its definition must not overwrite. */
function withOwnTexts(claim: Claim): Claim {
  const isReworded = !isEqual(textsOf(claim), pick(claim.finding, ['title', 'likely', 'firstCheck']));
  return isReworded ? omit(claim, ['wording']) : claim;
}

function proposedBy(view: RunView, rules: readonly Rule[]): readonly Claim[] {
  const claimsFrom = (vantage: RunView): readonly Claim[] =>
    rules
      .flatMap((rule) => (allRules.includes(rule) ? rule.propose(vantage) : rule.propose(vantage).map(withOwnTexts)))
      .map((claim) => withCasesBlockedByChats(vantage, claim));
  return view.vantages === undefined ? claimsFrom(view) : claimsAcrossVantages(view.vantages, claimsFrom);
}

const runStage = (passes: readonly Pass[], stage: Pass['stage'], view: RunView, claims: readonly Claim[]): readonly Claim[] =>
  passes.reduce((current, pass) => (pass.stage === stage ? pass.run(view, current) : current), claims);

/** Exclusive rules run first, and the test cases that they explain are hidden from the other rules. */
export function claimsByRules(view: RunView, rules: readonly Rule[] = allRules, passes = PASSES): readonly Claim[] {
  const [exclusiveRules, otherRules] = partition(rules, ({ isExclusive }) => isExclusive === true);
  const exclusive = proposedBy(view, exclusiveRules);
  const remaining = withoutCases(view, new Set([...explainedBy(exclusive), ...failuresOfWrongPaths(view)]));
  return [...exclusive, ...runStage(passes, 'choose', remaining, proposedBy(remaining, otherRules))];
}

function claimsIn(view: RunView, rules: readonly Rule[], passes = PASSES, ruleView = withSpecsAsRouteCalls(view)): readonly Claim[] {
  const located = runStage(passes, 'locate', ruleView, claimsByRules(ruleView, rules, passes));
  return runStage(passes, 'settle', view, located).map((claim) => cappedByChecks(view, claim));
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
  const claim = claimsIn(view, allRules).find(({ finding }) => finding.id === id && isEqual(finding.culprits, culprits));
  if (claim === undefined || claim.finding.next !== undefined) return undefined;
  return selectionFor(view, claim, (selection) => claimsIn(narrowedTo(view, selection), allRules)).checks;
}

const bySeverity = (a: Finding, b: Finding): number =>
  severityRank(b.severity) - severityRank(a.severity) ||
  Number(a.waived !== null) - Number(b.waived !== null) ||
  b.evidence.inside.failed - a.evidence.inside.failed;

/** Decides on the causes, words them, and only then applies the waivers. `now` decides which of those have expired. */
export function diagnoseFully(
  view: RunView,
  now: Date,
  rules: readonly Rule[] = allRules,
  passes = PASSES,
): Diagnosis & { readonly causes: readonly Cause[] } {
  // The results of a shard are incomplete, so it is diagnosed differently.
  if (view.record.started.shard !== undefined) return diagnoseShard(view, view.record.started.shard);
  const { cluster } = view.ctx;
  const ruleView = withSpecsAsRouteCalls(view);
  const claims = claimsIn(view, rules, passes, ruleView);
  const identities = identitiesOf(cluster, claims);
  const described = claims.map((claim, index) => ({
    claim,
    finding: withNodeAddresses(cluster, Object.assign(findingOf(view, ruleView, claim), identities[index])),
  }));
  const [implied, unclear] = partition(findingsOfUnclearSpecs(view), (finding) => isCoveredByDroppedFieldClaims(finding, claims));
  const withoutClaim = [...findingsOfMissingNodes(cluster), ...coverageFindingsOf(view), ...unclear].map((finding) => ({ finding }));
  const proposed = () => claimsByRules(ruleView, rules, []).map(({ finding }) => finding);
  const findings = applyWaivers(view, [...described, ...withoutClaim], now, () => [...implied, ...proposed()]);
  // applyWaivers keeps the order and only appends findings, so each claim has the index of its finding.
  const causes = claims.flatMap((claim, index): readonly Cause[] => {
    const finding = findings[index];
    if (finding === undefined) return [];
    const restsOnFailureRates = isAttributed(claim) || isSpecClaim(claim) || isBasedOnFailureRatesAlone(finding);
    return [
      {
        finding,
        claim,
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
