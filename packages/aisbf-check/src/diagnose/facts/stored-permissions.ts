import { identityOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';

// A refusal suggests what a caller lacks. If the run has read that permission from MySQL, a finding must not state the opposite.

/** Returns the rows that built-in checks read, each with the identity that its statement was about. */
const rowsRead = memoizePerObject(({ responses }: RunView) =>
  [...responses.all()].flatMap(({ question: request, outcome }) => {
    if (request.step !== undefined || outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return [];
    return outcome.answer.rows.map((row) => ({ row, identity: request.factors.identity }));
  }),
);

/** True if the run has read that the identity's user has the role admin. */
export function isAdminInMysql(view: RunView, identity: string | undefined): boolean {
  const username = identityOf(view, identity)?.username;
  return username !== undefined && rowsRead(view).some(({ row }) => row['username'] === username && row['role'] === 'admin');
}

/** True if the run has read that the identity's token is valid for this scope. */
export const hasScopeInMysql = (view: RunView, identity: string | undefined, scope: 'api' | 'mcp'): boolean =>
  identity !== undefined &&
  rowsRead(view).some((read) => read.identity === identity && (read.row['scope'] === scope || read.row['scope'] === 'both'));
