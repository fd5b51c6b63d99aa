import { casesOfCheck, dataFlag, dataString, identityOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';

// A node that rejects a token does not reveal whether it is missing,
// inactive or another user's. The check `identities` therefore reads the token's row from MySQL, in the test case whose `part` is `row`.

const tokenRowCaseOf = (view: RunView, identity: string): JudgedCase | undefined =>
  casesOfCheck(view, 'identities').find(({ test }) => test.part === 'row' && test.identity === identity);

/** Returns the username that owns an identity's token, or undefined if the database was not read or has no such token. */
export function ownerOf(view: RunView, identity: string): string | undefined {
  const rowCase = tokenRowCaseOf(view, identity);
  return rowCase && dataString(rowCase, 'owner');
}

/**
 * Returns a line of evidence on what is wrong with the identity's token in MySQL. Returns none if the row is in order or was not read.
 *
 * @example
 * The cluster file gives alice the token of bob. The line is "MySQL says that the token of alice belongs to the user bob".
 */
export function ownerFacts(view: RunView, identity: string): readonly string[] {
  const rowCase = tokenRowCaseOf(view, identity);
  if (rowCase === undefined) return [];
  if (dataString(rowCase, 'because') === 'no-row') return ['MySQL has no such token'];
  const owner = dataString(rowCase, 'owner');
  if (owner === undefined) return [];
  const declaredUsername = identityOf(view, identity)?.username;
  if (owner !== declaredUsername) return [`MySQL says that the token of ${identity} belongs to the user ${owner}`];
  return dataFlag(rowCase, 'active') ? [] : ['MySQL has this token, but it is revoked or its user is disabled (is_active)'];
}
