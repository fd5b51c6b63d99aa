import { casesOfCheck, dataFlag, dataString, identityOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';

export const rowCase = (view: RunView, id: string): JudgedCase | undefined =>
  casesOfCheck(view, 'identities').find((testCase) => testCase.cell.part === 'row' && testCase.cell.identity === id);

/** Returns the username that owns an identity's token, or undefined if the database was not read or has no such token. */
export function ownerOf(view: RunView, id: string): string | undefined {
  const testCase = rowCase(view, id);
  return testCase === undefined ? undefined : dataString(testCase, 'owner');
}

/** Nodes do not reveal whether a token is missing, inactive or another user's. */
export function ownerFacts(view: RunView, id: string): readonly string[] {
  const testCase = rowCase(view, id);
  if (testCase === undefined) return [];
  if (dataString(testCase, 'because') === 'no-row') return ['MySQL holds no such token'];
  const owner = dataString(testCase, 'owner');
  if (owner === undefined) return [];
  if (owner !== identityOf(view, id)?.username) return [`MySQL says that the token of ${id} belongs to the user ${owner}`];
  return dataFlag(testCase, 'active') ? [] : ['MySQL holds this token, but it is revoked or its user is disabled (is_active)'];
}
