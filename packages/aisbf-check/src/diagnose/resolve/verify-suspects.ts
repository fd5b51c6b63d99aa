import { intersection, isEqual, isSubset, partition } from 'es-toolkit';
import { httpResponseOf } from '../../contracts/http-response.js';
import {
  casesOfCheck,
  casesWithIds,
  dataStrings,
  failedWith,
  isFailedCase,
  isPassedCase,
  providersOf,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { isSkippedForProvider } from '../claims/declared-routes.js';
import { chatsOf, decisiveChat, reachableProvidersOf } from '../facts/chats.js';
import { caseKeyBy, fieldsIndependentOf, levelsOf } from '../facts/factors.js';
import { timedOut } from '../facts/node-states.js';
import { directCallsToProvider, isCompleted } from '../facts/provider-calls.js';
import { isOnUnknownNode } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { suspectsOf } from './claim-helpers.js';

/** The kinds of suspect that have controls. Every request may need a store or a setting. */
export const COMPARED_KINDS = ['node', 'identity', 'route', 'provider', 'entry'] as const satisfies readonly FactorName[];

type Kind = (typeof COMPARED_KINDS)[number];

export const isComparison = (testCase: JudgedCase): boolean => failedWith(testCase, 'differs', 'differs-no-majority');

/** The failures of a claim, and what it blames for them. */
interface Blame {
  readonly view: RunView;
  readonly claim: Claim;
  readonly kind: Kind;
  readonly suspects: readonly string[];
  readonly failures: readonly JudgedCase[];
}

/** A comparison fails on the minority, and either side of it may be the wrong one. */
function blamedBy({ kind, suspects }: Blame, failure: JudgedCase): readonly string[] {
  const otherSide = kind === 'node' && isComparison(failure) ? dataStrings(failure, 'comparedWith') : [];
  const own = levelsOf(failure, kind);
  return otherSide.length > 0 && isSubset(suspects, otherSide) && intersection(own, suspects).length === 0 ? otherSide : own;
}

/** Returns the passed test cases that differ from one of these failures only in a component of this kind. */
function passesLike(view: RunView, failures: readonly JudgedCase[], kind: Kind): readonly JudgedCase[] {
  const fields = fieldsIndependentOf([{ factor: kind, level: '' }]);
  const keys = new Set(failures.map(({ cell }) => caseKeyBy(fields, cell)));
  return unique(failures.map(({ cell }) => cell.check))
    .flatMap((check) => casesOfCheck(view, check))
    .filter((testCase) => isPassedCase(testCase) && keys.has(caseKeyBy(fields, testCase.cell)));
}

/** True if one of the suspects has no greater share of these failures than the other components of its kind. */
function hasSuspectLikeControls(blame: Blame): boolean {
  const { view, kind, suspects } = blame;
  const failures = blame.failures.filter((failure) => blamedBy(blame, failure).length > 0);
  const failed = failures.map((failure) => blamedBy(blame, failure));
  const passed = passesLike(view, failures, kind).map((testCase) => levelsOf(testCase, kind));
  const rateOf = (isCounted: (levels: readonly string[]) => boolean): number => {
    const count = failed.filter(isCounted).length;
    return count === 0 ? 0 : count / (count + passed.filter(isCounted).length);
  };
  const ofControls = rateOf((levels) => levels.length > 0 && !levels.some((level) => suspects.includes(level)));
  const isLikeControls = (suspect: string): boolean => {
    const isOfSuspect = (levels: readonly string[]): boolean => levels.includes(suspect);
    return rateOf(isOfSuspect) <= ofControls && (ofControls > 0 || passed.some(isOfSuspect));
  };
  // Some routes with the same broken member may still work, because they have spares.
  return kind === 'route' ? suspects.every(isLikeControls) : suspects.some(isLikeControls);
}

/** A test through the balancer has no node, but its responses or side probes may name one. */
function nodesBehindBalancer(view: RunView, { cell, verdict }: JudgedCase): readonly string[] {
  return (cell.entry === 'balancer' ? verdict.evidence : []).flatMap((key) => {
    const observation = view.seen.get(key);
    const { status = 0, servedBy } = httpResponseOf(observation) ?? {};
    return [...(observation?.sideProbe?.silentNodes ?? []), ...(status >= 500 && servedBy?.node !== undefined ? [servedBy.node] : [])];
  });
}

/** True if most failures involve no suspect. A user's rule has no wording, and may know a link that the test cases do not show. */
function failsWithoutSuspects(blame: Blame): boolean {
  const { view, claim, kind, failures, suspects } = blame;
  if (claim.wording === undefined || failures.length === 0) return false;
  const [involved, others] = partition(failures, (failure) =>
    [...blamedBy(blame, failure), ...(kind === 'node' ? nodesBehindBalancer(view, failure) : [])].some((level) => suspects.includes(level)),
  );
  const elsewhere = kind === 'node' ? others.filter((failure) => !isOnUnknownNode(failure)) : others;
  return involved.length === 0 || involved.length < elsewhere.length;
}

/** A provider may fail any call by chance, and a user's quota may run out at any moment. */
function mayFailAnywhere(view: RunView, kind: Kind, failure: JudgedCase): boolean {
  const chat = decisiveChat(view, failure);
  if (chat === undefined) return false;
  if (kind === 'identity') return chat.reading.meaning.code === 'tier-blocked';
  return timedOut(failure) || chat.reading.meaning.reachedProvider;
}

/** True if a token, route or provider has no passing control, and itself passes wherever the request takes another way. */
function followsPathInstead({ view, claim, kind, suspects, failures }: Blame): boolean {
  const paths = ['node', 'entry'] as const;
  if (paths.some((path) => suspectsOf(claim, path).length > 0)) return false;
  if (failures.some((failure) => !isFailedCase(failure) || mayFailAnywhere(view, kind, failure))) return false;
  const hasSuspect = (testCase: JudgedCase): boolean => intersection(levelsOf(testCase, kind), suspects).length > 0;
  const passesOnlyElsewhere = (path: Kind): boolean => {
    const failing = unique(failures.flatMap((failure) => levelsOf(failure, path)));
    const passing = passesLike(view, failures, path)
      .filter(hasSuspect)
      .flatMap((pass) => levelsOf(pass, path));
    return failing.length > 0 && passing.length > 0 && intersection(failing, passing).length === 0;
  };
  return passesLike(view, failures, kind).every(hasSuspect) && paths.some(passesOnlyElsewhere);
}

/** A route may reach several providers. One whose own calls all completed is cleared if the calls to another member did not. */
function followsOtherMember({ view, kind, suspects, failures }: Blame): boolean {
  if (kind !== 'provider' || failures.some((failure) => mayFailAnywhere(view, kind, failure) && isFailedCase(failure))) return false;
  const hasFailedCall = (provider: string): boolean =>
    chatsOf(view).some((chat) => chat.request.factors.provider === provider && !isCompleted(chat));
  const isCleared = (provider: string): boolean => directCallsToProvider(view, provider).length > 0 && !hasFailedCall(provider);
  const failing = unique(failures.flatMap(providersOf)).filter(hasFailedCall);
  return failing.length > 0 && suspects.every(isCleared) && failures.every((failure) => !isEqual(providersOf(failure), suspects));
}

/** A failed control chat is no test case, and keeps the tests behind it from being sent. Only such chats can then uphold a suspect. */
function lacksFailedChat({ view, claim, kind, suspects, failures }: Blame): boolean {
  if (failures.length > 0 || claim.standsAlone || !casesWithIds(view, claim.explains).some(isSkippedForProvider)) return false;
  const failed = chatsOf(view).filter((chat) => !isCompleted(chat));
  const levels = failed.flatMap((chat) => (kind === 'provider' ? reachableProvidersOf(chat) : chat.request.factors[kind]));
  return intersection(levels, suspects).length === 0;
}

const REFUTATIONS = [hasSuspectLikeControls, failsWithoutSuspects, followsPathInstead, followsOtherMember, lacksFailedChat];

/** A cause may show in its own evidence or in its effects, so both must speak against it. */
export const isRefutedByControls = (view: RunView, claim: Claim): boolean =>
  COMPARED_KINDS.filter((kind) => suspectsOf(claim, kind).length > 0).some((kind) =>
    [claim.restsOn ?? claim.explains, claim.explains].every((ids) => {
      const cases = casesWithIds(view, ids);
      // A node's refusal leaves a test inconclusive. A test that did not run is evidence of nothing.
      const failures = cases.filter(cases.some(isFailedCase) ? isFailedCase : ({ verdict }) => verdict.status === 'unknown');
      const blame = { view, claim, kind, suspects: suspectsOf(claim, kind), failures };
      return REFUTATIONS.some((refutes) => refutes(blame));
    }),
  );
