import { expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { instead, sql } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { healthy, stored } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { returning } from '../../../../testing/stored/store-responses.js';
import type { Check } from '../../../engine/check.js';
import type { ProbeRequest } from '../../../model/probe-request.js';
import { routeMatrix } from '../../verify/route-matrix/check.js';
import { isolation } from './check.js';

const record = 'same-id-two-tenants';
/** The route of that record whose rotation has the same id as one of the user alice. */
const ROUTE = namedIn(record, 'support-private');
const testCase = `-/-/${ROUTE}/-/tenants`;

goesRed(isolation, [
  {
    fault: "a user's rotation has the id of a global one, and is served from the cache",
    record,
    test: testCase,
    code: 'anothers-answer',
    data: { id: 'support-private-rotation', username: namedIn(record, 'username-of-alice'), kind: 'user-rotation' },
    stillGreen: ['-/-/chat-default/-/tenants'],
  },
  {
    fault: 'such a user is not a declared identity',
    test: '-/-/support-private/-/tenants',
    status: 'unknown',
    code: 'inconclusive',
    data: { username: 'carol' },
    edits: [instead(sql(/UNION ALL/), returning([{ username: 'carol', kind: 'rotation' }]))],
  },
  { fault: 'spends is not allowed', record, test: testCase, status: 'not-evaluated', code: 'withheld', cluster: { allow: [] } },
  { fault: 'MySQL down', record: 'mysql-down', test: '-/-/support-private/-/tenants', status: 'unknown', code: 'store-unreachable' },
]);

/** A chat over a user's rotation, which reaches no provider as released. */
const isOfTenant = (request: ProbeRequest): boolean => request.kind === 'http' && request.chat?.providers?.length === 0;

test("passes if a user's route has the same id but gets no response of another user", () => {
  const error = answered(500, 'Internal Server Error', { headers: { 'content-type': 'text/plain' } });
  const { results } = rerun({ record: stored(record), checks: [isolation], edits: [instead(isOfTenant, error)] });
  expect(results.get(`isolation/${testCase}`)).toMatchObject({ status: 'pass', data: { meaning: 'internal-error' } });
});

test('sends no request to a node if no user has such a route', () => {
  const routes = healthy().started.cluster.routes.filter(({ model }) => /^(rotation|autoselect)\//.test(model));
  expect(rerun({ checks: [isolation], cluster: { routes } }).sent.map(({ kind }) => kind)).toEqual(['sql', 'sql', 'sql']);
});

test('reuses the chat of route-matrix for the other identity', () => {
  const routes = stored(record).started.cluster.routes.filter(({ id }) => id === ROUTE);
  const chatsOf = (...checks: readonly Check[]): readonly ProbeRequest[] =>
    rerun({ record: stored(record), checks, cluster: { routes } }).sent.filter(
      (request) => request.kind === 'http' && request.chat !== undefined,
    );
  const ofMatrix = new Set(chatsOf(routeMatrix).map(({ key }) => key));
  const more = chatsOf(routeMatrix, isolation).filter(({ key }) => !ofMatrix.has(key));
  expect(more.map(isOfTenant)).toEqual([true]);
});
