import { casesOf, flag, identityOf, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';

/** What the database says of an identity's token. */
export const rowCase = (view: RunView, id: string): JudgedCase | undefined =>
  casesOf(view, 'identities').find((testCase) => testCase.cell.part === 'row' && testCase.cell.identity === id);

/** Username of the user whose token an identity really has; undefined where the database did not say, or holds no such token. */
export function ownerOf(view: RunView, id: string): string | undefined {
  const testCase = rowCase(view, id);
  return testCase === undefined ? undefined : text(testCase, 'owner');
}

/** Whose token it is, where it is not the declared user's or no longer valid: what the database knows and no node says. */
export function ownerFacts(view: RunView, id: string): readonly string[] {
  const testCase = rowCase(view, id);
  if (testCase === undefined) return [];
  if (text(testCase, 'because') === 'no-row') return ['MySQL holds no such token'];
  const owner = text(testCase, 'owner');
  if (owner === undefined) return [];
  if (owner !== identityOf(view, id)?.username) return [`MySQL says that the token of ${id} belongs to the user ${owner}`];
  return flag(testCase, 'active') ? [] : ['MySQL holds this token, but it is revoked or its user is disabled (is_active)'];
}
