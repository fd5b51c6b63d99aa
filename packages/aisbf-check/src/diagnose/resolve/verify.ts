import { partition, uniqBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { casesWithIds, isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { hasMainTitle } from '../claims/describe-finding.js';
import { chatsOf } from '../facts/chats.js';
import { sentExchanges } from '../facts/exchanges.js';
import { isCompleted } from '../facts/provider-calls.js';
import type { FindingId } from '../findings/catalogue.js';
import { attributedClaim } from '../locate/cases/attributed-claim.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { withSpecsAsRouteCalls } from '../specs/route-calls.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import { explainedBy, failuresOf, type PassFunction, suspectsOf } from './claim-helpers.js';
import { locatedClaims } from './located-claims.js';
import { COMPARED_KINDS, isComparison, isRefutedByControls } from './verify-suspects.js';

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
export const verifyClaims: PassFunction = (view, claims) => {
  const [refuted, upheld] = partition(claims, (claim) => isRefuted(view, claim));
  return refuted.reduce((all, claim) => all.concat(locateAgain(view, claim, all)), upheld);
};
