import { uniq } from 'es-toolkit';
import type { Exchange } from '../../../contracts/exchange.js';
import { failedWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import { plural } from '../../../model/plural.js';
import { makeClaim } from '../../claims/make-claim.js';
import type { NamedFinding } from '../../claims/named-finding.js';
import { nodeOfChat } from '../../facts/chats.js';
import { wentIntoCooldown } from '../../facts/controls.js';
import { providerSuspect } from '../../facts/suspects.js';
import { suspectsLocationPhrase } from '../../phrases/counts-sentence.js';
import { uncachedChatCommand } from '../../phrases/safe-commands.js';
import type { Claim } from '../../rule.js';
import { explainedBy, failuresOf, highestSeverity, withFacts, withRivals } from '../claim-helpers.js';
import type { ComparedCalls } from './compared-calls.js';

/**
 * Builds the claim that a provider fails some calls. It replaces claims that blamed a node, a token or the balancer
 * for those calls without enough evidence. If no call failed elsewhere, their suspects are not ruled out, and the finding is uncertain.
 * @param calls the calls to the provider that involved the former suspects (`atSuspects`), and the others (`elsewhere`)
 * @example 1 call to `beta` failed through `aisbf-3`, and 21 passed through all 3 nodes. The claim blames `beta`, and its evidence says
 * "there were too few calls to tell whether it fails only on aisbf-3".
 */
export function claimAgainstProvider(
  view: RunView,
  provider: string,
  formerClaims: readonly Claim[],
  formerSuspects: readonly Suspect[],
  calls: ComparedCalls,
): Claim {
  const failures = formerClaims.flatMap((claim) => failuresOf(view, claim));
  const failedCalls = [...calls.atSuspects.failed, ...calls.elsewhere.failed];
  const passedCalls = [...calls.atSuspects.passed, ...calls.elsewhere.passed];
  const passes = passedCalls.length === 0 ? 'none passed' : `${passedCalls.length} passed through ${nodeNamesOf(passedCalls)}`;
  // The claim's rule is named after the controls, which are the calls elsewhere.
  const claim = makeClaim('controls', {
    finding: isProvenIntermittent(calls)
      ? intermittentFinding(failures, failedCalls.length, wentIntoCooldown(view, provider))
      : fallbackFinding(formerSuspects),
    suspects: [providerSuspect(provider)],
    facts: [`${plural(failedCalls.length, 'call')} to ${provider} failed through ${nodeNamesOf(failedCalls)}, and ${passes}`],
    next: failedCalls[0] && uncachedChatCommand(view, failedCalls[0].request),
    explains: [],
    // The report counts the failures among all test cases of the same checks.
    comparedWith: 'same-checks',
  });
  const providerClaim = withCasesAndSeverityOf(formerClaims, claim);
  if (calls.elsewhere.failed.length > 0) return providerClaim;
  // The alternative explanation (a rival) is that the provider fails only in combination with the former suspects.
  const uncertainClaim = withRivals(providerClaim, [[...formerSuspects, providerSuspect(provider)]]);
  return withFacts(uncertainClaim, `there were too few calls to tell whether it fails only ${suspectsLocationPhrase(formerSuspects)}`);
}

function withCasesAndSeverityOf(formerClaims: readonly Claim[], claim: Claim): Claim {
  return { ...claim, explains: [...explainedBy(formerClaims)], finding: { ...claim.finding, severity: highestSeverity(formerClaims) } };
}

const nodeNamesOf = (chats: readonly Exchange[]): string =>
  uniq(chats.map((chat) => nodeOfChat(chat) ?? 'the balancer'))
    .toSorted()
    .join(', ');

/** True if calls both failed and passed at the suspects, or did both elsewhere. */
function isProvenIntermittent({ atSuspects, elsewhere }: ComparedCalls): boolean {
  // The suspects always have a failed call, or they would not have been suspected.
  if (atSuspects.passed.length > 0) return true;
  return elsewhere.failed.length > 0 && elsewhere.passed.length > 0;
}

/** Chooses the wording: the provider is sometimes slow, is sometimes expensive, failed once, or (by default) fails some calls. */
function intermittentFinding(failures: readonly JudgedCase[], failedCallCount: number, isInCooldown: boolean): NamedFinding {
  const id = 'provider-intermittent';
  const allFailedWith = (code: 'too-slow' | 'too-expensive'): boolean =>
    failures.length > 0 && failures.every((failure) => failedWith(failure, code));
  if (allFailedWith('too-slow')) return { id, variant: 'slow' };
  if (allFailedWith('too-expensive')) return { id, variant: 'expensive' };
  // A cooldown starts only after several failed calls, even if this run saw just one.
  const hasFailedOnce = failedCallCount === 1 && !isInCooldown;
  return { id, variant: hasFailedOnce ? 'once' : undefined };
}

/**
 * The title for all other cases, including that every call failed everywhere: "Calls to provider beta failed; nodes could not be compared".
 * It says "tokens" if a token (`identity`) was suspected.
 */
function fallbackFinding(suspects: readonly Suspect[]): NamedFinding {
  const compared = suspects.some(({ factor }) => factor === 'identity') ? 'tokens' : 'nodes';
  return { id: 'provider-intermittent', variant: 'not-compared', values: { compared, where: suspectsLocationPhrase(suspects) } };
}
