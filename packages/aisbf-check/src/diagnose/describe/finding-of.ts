import { compact, omit, once, uniq, uniqBy } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { sparedTargetFacts } from '../claims/declared-routes.js';
import { evidenceOf } from '../claims/evidence.js';
import { patternOfClaim } from '../facts/claim-pattern.js';
import { failedRequestCommand } from '../phrases/failed-request.js';
import { ownLoadFacts, withPaceAdvice } from '../phrases/own-load.js';
import { suspectNames } from '../phrases/suspect-names.js';
import { withCacheComment } from '../phrases/uncached-body.js';
import type { Claim } from '../rule.js';
import { failureFact } from '../specs/failure-facts.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import { acceptLinesOf } from './accept-lines.js';
import { adviceThatKeepsLogin, withAccessProxyHint } from './access-proxy-advice.js';
import { factsOf, textsOf } from './claim-texts.js';
import { decisiveRequestCommand } from './decisive-request.js';
import { differenceTitle } from './difference-title.js';
import { failedModelHint } from './failed-model.js';
import { ignoredProxyAdvice } from './ignored-proxy-advice.js';
import { denialAdvice, knownAdvice } from './known-advice.js';
import { withObservedExtent } from './observed-extent.js';
import { observedSymptom } from './observed-symptom.js';
import { quotedErrorOf } from './quoted-error.js';
import { requestAdvice } from './request-advice.js';
import { specFailuresIn } from './spec-failures.js';
import { storeFacts } from './store-facts.js';
import { timeoutFacts } from './timeout-facts.js';
import { valueDifferencesOf } from './value-differences.js';
import { valueFacts } from './value-facts.js';

/** The title of a claim about a missing item names that item already. */
const specificTitle = (view: RunView, claim: Claim): string | undefined =>
  claim.wording.values['item'] === undefined
    ? differenceTitle(valueDifferencesOf(view, claim), suspectNames(claim.finding.culprits))
    : undefined;

/** The lines about specs that fail for the same reason differ only in their positions. */
function withoutRepeats(view: RunView, { explains }: Claim, facts: readonly string[]): readonly string[] {
  const failures = casesWithIds(view, explains).filter(isFailedCase);
  const reasonsByFact = new Map(failures.map((failure) => [failureFact(failure), failure.result.reason]));
  return uniqBy(facts, (fact) => reasonsByFact.get(fact) ?? fact);
}

/**
 * Puts a final claim into words.
 * @param ruleView the run as the rules saw it
 */
export function findingOf(view: RunView, ruleView: RunView, claim: Claim): Finding {
  const ownView = isSpecClaim(claim) ? view : ruleView;
  const { title, ...ownAdvice } = textsOf(withObservedExtent(view, claim));
  const ownFacts = [...factsOf(claim), ...valueFacts(view, claim), ...storeFacts(view, claim)];
  const { quote = claim.quote, explanation, advice } = quotedErrorOf(ownView, claim, ownFacts) ?? {};
  const { pattern, fact: patternFact } = isSpecClaim(claim) ? {} : patternOfClaim(ruleView, claim);
  const facts = [
    quote,
    explanation,
    ...ownLoadFacts(view, claim.finding.culprits, casesWithIds(view, claim.explains)),
    ...ownFacts,
    patternFact,
    ...timeoutFacts(view, claim),
    ...sparedTargetFacts(view, claim),
  ];
  const denied = adviceThatKeepsLogin(view, claim) ?? requestAdvice(ownView, claim) ?? denialAdvice(ownView, claim);
  const usualAdvice = () => advice ?? { ...ownAdvice, firstCheck: knownAdvice(view, claim) ?? ownAdvice.firstCheck };
  const chosenAdvice = denied === undefined ? usualAdvice() : { firstCheck: denied };
  const modelHint = failedModelHint(ownView, claim, chosenAdvice.firstCheck);
  const steps = compact([ignoredProxyAdvice(view, claim), withAccessProxyHint(view, claim, chosenAdvice.firstCheck), modelHint]);
  const next = once(() => withCacheComment(claim.finding.next ?? failedRequestCommand(view, claim) ?? decisiveRequestCommand(view, claim)));
  return {
    ...omit(claim.finding, ['facts', 'likely']),
    title: specificTitle(view, claim) ?? title,
    ...chosenAdvice,
    firstCheck: withPaceAdvice(view, steps.join(' '), claim.finding.culprits, casesWithIds(view, claim.explains)),
    ...omitUndefined({ pattern }),
    ...acceptLinesOf(view, claim),
    symptom: observedSymptom(view, claim),
    // Many callers only compare findings, so the command is built when it is first read.
    get next() {
      return next();
    },
    evidence: { ...evidenceOf(view, claim, withoutRepeats(view, claim, compact(facts))), ...omitUndefined({ quote }) },
    checks: uniq(casesWithIds(view, claim.explains).map((judged) => judged.test.check)),
    ...specFailuresIn(view, claim.explains),
    waived: null,
  };
}
