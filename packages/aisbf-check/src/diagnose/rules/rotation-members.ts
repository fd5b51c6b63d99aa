import { uniq } from 'es-toolkit';
import { casesOfCheck, dataString, dataStrings, directChats, failedWith } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { ambiguousUnlessCalled } from '../claims/unproven-call.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { providerControlsOf } from '../facts/controls.js';
import { errorResponsesOf } from '../facts/error-responses.js';
import { majorityErrorClass } from '../facts/stated-error.js';
import { nodeSuspect } from '../facts/suspects.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

// If all members of a rotation fail, its error response names them.

const failedMembersOf = (judged: JudgedCase): readonly string[] => dataStrings(judged, 'failedProviders');

/** Returns the chats over rotations whose response names the failed members, if none of those members was probed directly. */
function exhaustedRotations(view: RunView): readonly JudgedCase[] {
  const directlyProbedProviders = new Set(
    providerControlsOf(view).flatMap(({ provider, outcome }) => (outcome === 'cooldown' ? [] : provider)),
  );
  return directChats(view).filter(
    (judged) =>
      failedWith(judged, 'all-providers-failed') &&
      failedMembersOf(judged).length > 0 &&
      !failedMembersOf(judged).some((member) => directlyProbedProviders.has(member)),
  );
}

/** Returns the members that every response names as failed. If there are none, it returns all members that any response names. */
function suspectsOf(cases: readonly JudgedCase[]): readonly string[] {
  const namedMembers = uniq(cases.flatMap(failedMembersOf));
  const common = namedMembers.filter((member) => cases.every((judged) => failedMembersOf(judged).includes(member)));
  return common.length > 0 ? common : namedMembers;
}

function claimFor(view: RunView, cases: readonly JudgedCase[]): Claim {
  const suspects = suspectsOf(cases);
  const nodes = uniq(cases.flatMap(({ test }) => test.node ?? []));
  const [node = ''] = nodes;
  // One failure starts a cooldown on all nodes. Chats that then fail because of the cooldown are only an effect.
  const chatsInCooldown = directChats(view).filter((judged) => {
    const skipped = dataStrings(judged, 'skippedProviders');
    return failedWith(judged, 'all-providers-failed') && skipped.length > 0 && skipped.every((member) => suspects.includes(member));
  });
  const stoppedRoutes = uniq([...cases, ...chatsInCooldown].flatMap(({ test }) => test.route ?? []));
  const skippedChats = casesOfCheck(view, 'route-matrix').filter(
    (judged) => stoppedRoutes.includes(judged.test.route ?? '') && isBlockedByOtherFailure(judged),
  );
  const evidence = {
    suspects: suspects.map((provider): Suspect => ({ factor: 'provider', level: provider })),
    facts: [
      ...(chatsInCooldown.length > 0
        ? [`in cooldown on ${joinAllNames(uniq(chatsInCooldown.flatMap(({ test }) => test.node ?? [])))}`]
        : []),
      ...(skippedChats.length > 0
        ? [`skipped ${plural(skippedChats.length, 'more chat')} on ${joinAllNames(stoppedRoutes)} to protect the providers`]
        : []),
    ],
    explains: [...cases, ...chatsInCooldown, ...skippedChats],
    ...(nodes.length > 1 ? {} : { attribution: 'aliased' as const, rivals: [nodes.map(nodeSuspect)] }),
  };
  if (cases.every(({ basis }) => basis?.author === 'node'))
    return makeClaim('rotation-members', {
      ...evidence,
      finding: { id: 'provider-down', variant: 'not-called' },
      facts: [],
    });
  const failing = makeClaim('rotation-members', {
    ...evidence,
    finding:
      nodes.length > 1
        ? { id: 'provider-down', variant: 'named-by-rotations', values: { count: nodes.length, node } }
        : { id: 'provider-down', variant: 'named-by-one-node', values: { node } },
  });
  // A rotation quotes only its last error, so that says how a member failed only if there is no other.
  const hasOneMember = uniq(cases.flatMap(failedMembersOf)).length === 1;
  if (!hasOneMember || majorityErrorClass(errorResponsesOf(view, cases))?.id !== 'rate-limit') return failing;
  const limited = makeClaim('rotation-members', { ...evidence, finding: { id: 'provider-rate-limits', variant: 'named-by-rotations' } });
  return { ...limited, replaced: [failing] };
}

/** Proposes a finding for providers that appear only in a rotation's error response. They are not declared, so no chat tested them directly. */
export const rotationMembers: Rule = {
  id: 'rotation-members',
  propose(view) {
    const cases = exhaustedRotations(view);
    if (cases.length === 0) return [];
    const passedCases = view.cases.filter(({ result }) => result.status === 'pass');
    const workingProviders = new Set(passedCases.map((judged) => dataString(judged, 'servedProvider')));
    const isAnySuspectWorking = suspectsOf(cases).some((provider) => workingProviders.has(provider));
    return isAnySuspectWorking ? [] : [ambiguousUnlessCalled(view, claimFor(view, cases), errorResponsesOf(view, cases))];
  },
};
