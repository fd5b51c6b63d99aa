import { partition, uniqBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import {
  casesOfCheck,
  casesWithIds,
  dataStrings,
  didNotPass,
  failedWith,
  isFailedCase,
  isPassedCase,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { FactorName } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import { hasMainTitle } from '../claims/describe-finding.js';
import { chatsOf } from '../facts/answerers.js';
import { sentExchanges } from '../facts/expectation.js';
import { caseKeyBy, fieldsIndependentOf, levelsOf } from '../facts/factors.js';
import { isCompleted } from '../facts/provider-calls.js';
import type { FindingId } from '../findings/catalogue.js';
import { attributedClaim } from '../locate/cases/attributed-claim.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { withSpecsAsRouteCalls } from '../specs/route-calls.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import { explainedBy, failuresOf, type Law, suspectsOf } from './laws/law.js';
import { locatedClaims } from './located-claims.js';

/** The kinds of suspect that have controls. Every request may need a store or a setting. */
const COMPARED_KINDS = ['node', 'identity', 'route', 'provider', 'entry'] as const satisfies readonly FactorName[];

const isComparison = (testCase: JudgedCase): boolean => failedWith(testCase, 'differs', 'differs-no-majority');

/** True if one of the suspects has no greater share of these failures than the other components of its kind. */
function hasSuspectLikeControls(view: RunView, claim: Claim, kind: FactorName, ids: readonly CaseId[]): boolean {
  const suspects = suspectsOf(claim, kind);
  const cases = casesWithIds(view, ids).filter(didNotPass);
  const failures = cases.some(isFailedCase) ? cases.filter(isFailedCase) : cases;
  const blamedBy = (failure: JudgedCase): readonly string[] => {
    // A comparison fails on the minority, and either side of it may be the wrong one.
    const otherSide = kind === 'node' && isComparison(failure) ? dataStrings(failure, 'comparedWith') : [];
    const own = levelsOf(failure, kind);
    const isOtherSide =
      otherSide.length > 0 && otherSide.every((node) => suspects.includes(node)) && !own.some((node) => suspects.includes(node));
    return isOtherSide ? otherSide : own;
  };
  const fields = fieldsIndependentOf([{ factor: kind, level: '' }]);
  const failedKeys = new Set(failures.filter((failure) => blamedBy(failure).length > 0).map(({ cell }) => caseKeyBy(fields, cell)));
  const failed = failures.map(blamedBy);
  const passed = unique(failures.map(({ cell }) => cell.check))
    .flatMap((check) => casesOfCheck(view, check))
    .filter((testCase) => isPassedCase(testCase) && failedKeys.has(caseKeyBy(fields, testCase.cell)))
    .map((testCase) => levelsOf(testCase, kind));
  const rateOf = (isCounted: (levels: readonly string[]) => boolean): number => {
    const count = failed.filter(isCounted).length;
    return count === 0 ? 0 : count / (count + passed.filter(isCounted).length);
  };
  const ofControls = rateOf((levels) => levels.length > 0 && !levels.some((level) => suspects.includes(level)));
  const isLikeControls = (suspect: string): boolean => {
    const isOfSuspect = (levels: readonly string[]): boolean => levels.includes(suspect);
    const rate = rateOf(isOfSuspect);
    return passed.some(isOfSuspect) ? rate <= ofControls : rate === 0 && ofControls > 0;
  };
  // Some routes with the same broken member may still work, because they have spares.
  return kind === 'route' ? suspects.every(isLikeControls) : suspects.some(isLikeControls);
}

/** A cause may show in its own evidence or in its effects, so both must speak against it. */
const isRefutedByControls = (view: RunView, claim: Claim): boolean =>
  COMPARED_KINDS.filter((kind) => suspectsOf(claim, kind).length > 0).some((kind) =>
    [claim.restsOn ?? claim.explains, claim.explains].every((ids) => hasSuspectLikeControls(view, claim, kind, ids)),
  );

type Successes = (view: RunView) => readonly Exchange[];

const responsesOf =
  (target: 'node' | 'balancer'): Successes =>
  (view) =>
    sentExchanges(view).filter(({ request, http }) => request.to.kind === target && http?.status === 200);

/** The response to a repeated prompt may have come from a cache. */
const completions: Successes = (view) => uniqBy(chatsOf(view).filter(isCompleted), ({ request }) => JSON.stringify(request.body));

/** The findings whose main title says that no request of a kind succeeds at the suspects. */
const DENIED_SUCCESSES: Readonly<Record<string, Successes>> = {
  'nothing-responds': responsesOf('node'),
  'node-unreachable': responsesOf('node'),
  'balancer-unreachable': responsesOf('balancer'),
  'every-chat-fails': completions,
  'node-completions-fail': completions,
  'provider-down': completions,
  'token-unknown-everywhere': completions,
  'tier-blocks-user': completions,
} satisfies Partial<Record<FindingId, Successes>>;

/** A fault may begin during a run, so only a success after the first failure counts. The parts of a merged run have separate clocks. */
function isTitleContradicted(view: RunView, claim: Claim): boolean {
  const successesIn = DENIED_SUCCESSES[claim.finding.id];
  if (successesIn === undefined || view.record.merged !== undefined || (claim.wording && !hasMainTitle(claim.wording))) return false;
  const keys = new Set(failuresOf(view, claim).flatMap(({ verdict }) => verdict.evidence.slice(0, 1)));
  const successes = new Set(successesIn(view));
  const sinceMs = Math.min(...sentExchanges(view).flatMap((sent) => (keys.has(sent.request.key) && !successes.has(sent) ? sent.toMs : [])));
  const isAtSuspects = ({ request: { factors } }: Exchange): boolean =>
    COMPARED_KINDS.every((kind) => suspectsOf(claim, kind).length === 0 || suspectsOf(claim, kind).includes(factors[kind] ?? ''));
  return [...successes].some((success) => success.fromMs > sinceMs && isAtSuspects(success));
}

const ruleViewOf = memoizePerObject((view: RunView) => withSpecsAsRouteCalls(view));

/** Only the rules' view knows which providers the chat of a spec reaches, so their claims are verified in it. */
export function isRefuted(whole: RunView, claim: Claim): boolean {
  const view = isSpecClaim(claim) || failuresOf(ruleViewOf(whole), claim).length === 0 ? whole : ruleViewOf(whole);
  return isRefutedByControls(view, claim) || isTitleContradicted(whole, claim);
}

/** The failures of a refuted claim stay as severe as they were. They are located by their rates, or else reported without a suspect. */
function locateAgain(view: RunView, refuted: Claim, upheld: readonly Claim[]): readonly Claim[] {
  const explained = explainedBy(upheld);
  const open = new Set(refuted.explains.filter((id) => !explained.has(id)));
  // The rates of comparisons would only name the minority.
  const isLocatable = (testCase: JudgedCase): boolean => open.has(testCase.id) && !isComparison(testCase);
  const others = new Set(view.cells.filter((testCase) => !isPassedCase(testCase) && !isLocatable(testCase)).map(({ id }) => id));
  const located = locatedClaims(view, attributionsOf(view, others)).filter((claim) => !isRefuted(view, claim));
  const nowExplained = explainedBy(located);
  const cells = casesWithIds(view, open).filter((testCase) => isFailedCase(testCase) && !nowExplained.has(testCase.id));
  const rest = cells.length === 0 ? [] : [attributedClaim(view, { kind: 'unattributed', culprits: [], rivals: [], doubtful: [], cells })];
  return [...located, ...rest].map((claim) => ({
    ...claim,
    replaced: [refuted],
    finding: { ...claim.finding, severity: refuted.finding.severity },
  }));
}

/** Holds every claim to the record, whoever made it: its suspects fail more than their controls, and no success contradicts its title. */
export const verifyClaims: Law = (view, claims) => {
  const [refuted, upheld] = partition(claims, (claim) => isRefuted(view, claim));
  return refuted.reduce((all, claim) => all.concat(locateAgain(view, claim, all)), upheld);
};
