import { expect, test } from 'vitest';
import { admin, alice, context, ops } from '../../../../testing/checks/context.js';
import { answered } from '../../../../testing/checks/outcomes.js';
import { http, instead, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { caseId } from '../../../model/case-id.js';
import { authMatrix } from './check.js';

const isChatWithoutToken: Where = (request) =>
  request.kind === 'http' && request.factors.node === 'aisbf-3' && request.method === 'POST' && request.bearer.kind === 'none';

goesRed(authMatrix, [
  {
    fault: 'authentication is disabled',
    record: 'node-auth-off@aisbf-3',
    test: 'aisbf-3/-/-/-/no-token-global',
    code: 'let-in',
    data: { status: 200 },
    stillGreen: ['aisbf-1/-/-/-/no-token-global'],
  },
  {
    fault: 'authentication is disabled',
    record: 'node-auth-off@aisbf-3',
    test: 'aisbf-3/-/-/-/wrong-token-global-chat',
    code: 'let-in',
    data: { status: 422 },
  },
  {
    fault: 'a node uses SQLite',
    record: 'node-on-sqlite@aisbf-2',
    test: 'aisbf-2/alice/-/-/own-chat',
    code: 'refused',
    data: { refusal: 'unknown-token', wanted: 'let in' },
    stillGreen: ['aisbf-1/alice/-/-/own-chat', 'aisbf-2/ops/-/-/global-chat'],
  },
  {
    fault: 'a node on SQLite rejects for the wrong reason',
    record: 'node-on-sqlite@aisbf-2',
    test: 'aisbf-2/alice/-/-/another',
    code: 'refused',
    data: { refusal: 'unknown-token', wanted: 'another-users-path' },
  },
  {
    fault: 'scope mcp',
    record: 'token-scope-mcp@alice',
    test: 'aisbf-1/alice/-/-/own',
    code: 'refused',
    data: { refusal: 'scope-lacks-api' },
    stillGreen: ['aisbf-1/alice/-/-/another', 'aisbf-1/alice/-/-/global'],
  },
  {
    fault: 'a global token taken for a user',
    test: 'aisbf-1/ops/-/-/global',
    code: 'let-in',
    cluster: { identities: [{ ...ops, kind: 'user', username: 'ops' }, alice] },
  },
  {
    fault: "a user on another user's path",
    test: 'aisbf-2/alice/-/-/another',
    code: 'let-in',
    stillGreen: ['aisbf-1/alice/-/-/another'],
    edits: [
      instead(
        http({ node: 'aisbf-2', identity: 'alice', path: '/api/u/probe/none/models' }),
        answered(400, { detail: 'Invalid config type.' }),
      ),
    ],
  },
  {
    fault: 'a node lacks a global token',
    record: 'node-lacks-global-token@aisbf-1',
    test: 'aisbf-1/ops/-/-/global-chat',
    code: 'refused',
    data: { refusal: 'unknown-token', kind: 'global' },
  },
  {
    fault: 'an account tier blocks the user',
    record: 'tier-blocks-user@probe',
    test: 'aisbf-3/probe/-/-/own-chat',
    code: 'tier-blocked',
    data: { tier: 'Free Tier' },
    stillGreen: ['aisbf-3/probe/-/-/own', 'aisbf-3/admin/-/-/own-chat'],
  },
  {
    fault: 'a generic 500 without an account tier',
    test: 'aisbf-1/alice/-/-/own-chat',
    code: 'internal-error',
    edits: [instead(http({ node: 'aisbf-1', path: '/api/u/alice/chat/completions' }), answered(500, 'Internal Server Error'))],
  },
  {
    fault: 'MySQL is down',
    record: 'mysql-down',
    test: 'aisbf-3/-/-/-/wrong-token-user',
    code: 'unexpected-status',
    data: { status: 500, expected: 403 },
  },
  {
    fault: 'a page with 200',
    test: 'aisbf-3/-/-/-/no-token-global-chat',
    code: 'garbage',
    edits: [instead(isChatWithoutToken, answered(200, '<html>Login</html>'))],
  },
]);

const partsFor = (cluster: Parameters<typeof context>[0], identity: string) => {
  const ctx = context(cluster);
  return authMatrix.cells(ctx).flatMap((testCase) => (testCase.node === 'n1' && testCase.identity === identity ? [testCase.part] : []));
};

test('tests each kind of caller on the endpoint classes that the contract has rules for', () => {
  expect(partsFor({}, 'ops')).toEqual(['global', 'global-chat', 'user', 'user-chat']);
  expect(partsFor({}, 'alice')).toEqual(['global', 'global-chat', 'own', 'own-chat', 'another', 'another-chat']);
  expect(partsFor({ identities: [ops, { ...alice, scope: 'api' }, admin] }, 'alice')).toContain('own-mcp');
});

test("has no test case for another user's path if only one user is declared", () => {
  expect(partsFor({ identities: [ops, alice] }, 'alice')).toEqual(['global', 'global-chat', 'own', 'own-chat']);
});

test('sends no completion, and shares its probes with `identities`', () => {
  const { ctx, sent, results } = rerun({ checks: [authMatrix] });
  expect(sent.some((request) => request.kind === 'http' && request.chat !== undefined)).toBe(false);
  expect(sent.every((request) => request.effect === 'read')).toBe(true);
  const acceptance = sent.filter(
    (request) =>
      request.kind === 'http' &&
      request.path.endsWith('/alice/none/models') &&
      request.bearer.kind === 'identity' &&
      request.bearer.id === 'alice',
  );
  expect(acceptance.length).toBe(3);
  expect([...results.keys()].toSorted()).toEqual(authMatrix.cells(ctx).map(caseId).toSorted());
});
