import { difference, sortBy, uniqBy } from 'es-toolkit';
import { isWrongReply } from '../../engine/chat/member-probes.js';
import { dataFieldIs, dataString, dataStrings, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { WhyUntested } from '../../model/member-result.js';
import { memberErrorsBehind, testNameOf } from '../tested-again.js';

// A test passes although one of the members that take turns gave no reply. That pass shows no repair of this member.

export interface MemberInTest {
  readonly test: string;
  /** `PROVIDER/MODEL`, or `ANY_MEMBER` if the run could not list the members. */
  readonly member: string;
}

const ANY_MEMBER = '*';
/** Stands for the member of a wrong reply that named none, and for the turns that a run had no budget or time for. */
const UNNAMED_MEMBER = 'some of them';

/** The order is fixed, because the history stores equal facts only once. */
function distinct(members: readonly MemberInTest[]): readonly MemberInTest[] {
  const keyOf = (one: MemberInTest): string => JSON.stringify(one);
  return sortBy(uniqBy(members, keyOf), [keyOf]);
}

const membersIn = (view: RunView, tests: readonly JudgedCase[], namesIn: (judged: JudgedCase) => readonly string[]) =>
  distinct(tests.flatMap((judged) => namesIn(judged).map((member) => ({ test: testNameOf(view, judged.test), member }))));

function wrongMembersIn(judged: JudgedCase): readonly string[] {
  const named = dataStrings(judged, 'wrongMembers');
  return named.length === 0 && isWrongReply(judged.result) && judged.factors.candidates !== undefined ? [UNNAMED_MEMBER] : named;
}

/** Returns the members whose chat gave a finding, with a wrong reply or an error. */
export function failedMembersOf(finding: Finding, view: RunView, cases: readonly JudgedCase[]): readonly MemberInTest[] {
  const errors = memberErrorsBehind(finding, view, cases).map(({ test: judged, member }) => ({
    test: testNameOf(view, judged.test),
    member,
  }));
  return distinct([...errors, ...membersIn(view, cases, wrongMembersIn)]);
}

/** With these reasons, a member has replied and met all that a direct chat can show. No later run could prove more. */
const LIMITS_OF_DIRECT_CHAT: readonly WhyUntested[] = ['stream', 'route-settings'];

const membersWithGoodReply = (judged: JudgedCase): readonly string[] =>
  LIMITS_OF_DIRECT_CHAT.some((why) => why === dataString(judged, 'whyUntested')) ? dataStrings(judged, 'untestedMembers') : [];

/** Returns the members that take turns in a passed test, and gave no right reply in any of its test cases. */
export function unprovenMembersOf(view: RunView): readonly MemberInTest[] {
  const passed = view.cases.filter(isPassedCase);
  const right = membersIn(view, passed, (judged) => dataStrings(judged, 'rightMembers'));
  const unproven = membersIn(view, passed, (judged) => {
    // A member without models is untested in every run, and has hidden no other member.
    const isUnlisted = (dataString(judged, 'whyUntested') ?? 'no-models') !== 'no-models' && !('rightMembers' in judged.result.data);
    if (isUnlisted) return [ANY_MEMBER];
    const skippedTurns = dataFieldIs(judged, 'whyUntested', 'budget', 'time') ? [UNNAMED_MEMBER] : [];
    return [...difference(dataStrings(judged, 'unprovenMembers'), membersWithGoodReply(judged)), ...skippedTurns];
  });
  return unproven.filter(({ test, member }) => !right.some((one) => one.test === test && (member === ANY_MEMBER || one.member === member)));
}

/** Returns the failed members that a later run left unproven. One that has stopped taking turns needs no proof. */
export function membersLackingProof(failed: readonly MemberInTest[], unproven: readonly MemberInTest[]): readonly string[] {
  const lacksProof = ({ test, member }: MemberInTest): boolean =>
    unproven.some(
      (later) => later.test === test && (later.member === member || (later.member === ANY_MEMBER && member !== UNNAMED_MEMBER)),
    );
  return [...new Set(failed.filter(lacksProof).map(({ member }) => member))];
}
