import { difference, uniq } from 'es-toolkit';
import { dataObject, dataStrings } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { providerOfMember } from '../../model/member-result.js';

// A run sends the chat of a test to each member that takes turns, directly or by repeats through the route.

const membersIn = (tests: readonly JudgedCase[], list: 'rightMembers' | 'wrongMembers'): readonly string[] =>
  uniq(tests.flatMap((judged) => dataStrings(judged, list)));

export const wrongMembersOf = (tests: readonly JudgedCase[]): readonly string[] => membersIn(tests, 'wrongMembers');

export const providersOfRightMembers = (tests: readonly JudgedCase[]): readonly string[] =>
  uniq(membersIn(tests, 'rightMembers').map(providerOfMember));

/** Returns the providers of the members that were wrong in all of these tests. Another member must have been right, as a control. */
export function providersOfWrongMembers(tests: readonly JudgedCase[]): readonly string[] {
  const right = membersIn(tests, 'rightMembers');
  return right.length === 0 ? [] : uniq(difference(wrongMembersOf(tests), right).map(providerOfMember));
}

/** Names the provider and the model of each member that these tests failed with. */
export function wrongMemberFacts(failures: readonly JudgedCase[]): readonly string[] {
  const wrong = wrongMembersOf(failures);
  if (wrong.length === 0) return [];
  const right = difference(membersIn(failures, 'rightMembers'), wrong);
  const control = right.length === 0 ? '' : `, and passes with ${right.join(', ')}`;
  return [`the members take turns: the chat fails with ${wrong.join(', ')}${control}`];
}

export interface MemberError {
  readonly test: JudgedCase;
  readonly member: string;
  readonly error: string;
}

/** The repeats of a failed test record errors too, but no `rightMembers`. The finding of that test quotes them. */
export const memberErrorsOf = (view: RunView): readonly MemberError[] =>
  view.cases
    .filter(({ result }) => 'rightMembers' in result.data)
    .flatMap((judged) =>
      Object.entries(dataObject(judged, 'memberErrors')).map(([member, error]) => ({ test: judged, member, error: String(error) })),
    );
