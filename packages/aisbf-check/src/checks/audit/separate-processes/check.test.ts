import { describe, expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { declareWorkers, servedBy } from '../../../../testing/stored/choices.js';
import { type Edit, http, instead, sql, type Where } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed, type Red } from '../../../../testing/stored/reds.js';
import { type RerunOptions, rerun } from '../../../../testing/stored/rerun.js';
import { returning } from '../../../../testing/stored/store-responses.js';
import type { Outcome } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { sameInventory } from '../../verify/same-inventory/check.js';
import { sameVersion } from '../../verify/same-version/check.js';
import { separateProcesses } from './check.js';

const [A, B, C] = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const testCase = (node: string): string => `${node}/-/-/-/-`;
const LOGIN = '/dashboard/login';
const ORDERS = ['GET, POST, PUT, DELETE, PATCH', 'PUT, GET, POST, DELETE, PATCH', 'PATCH, PUT, GET, POST, DELETE'];

const toLogin = (address: number, query = ''): Outcome =>
  answered(303, '', { headers: { location: `http://10.0.0.${address}:17765${LOGIN}${query}` } });
const REFUSED = '?error=Invalid%20username%20or%20password';
const LOCKED = '?error=Too+many+failed+attempts.+Please+wait+and+try+again.';

/** Lists the values that aisbf-1, -2 and -3 return, in that order. Equal numbers mean equal values. */
interface Marks {
  /** The order of HTTP methods, or `hidden` if the node shows none. */
  readonly orders?: readonly (number | 'hidden')[];
  /** The address that the node reports for itself. */
  readonly addresses?: readonly number[];
  /** Which counter gets the node's failed logins, and how many of them lock a name. */
  readonly counters?: readonly number[];
  readonly locksAfter?: readonly number[];
}

/** Builds the responses of one run with these marks. No record has failed logins, because healthy nodes get none. */
function showing({ orders = [0, 1, 2], addresses = [1, 1, 1], counters = [0, 1, 2], locksAfter = [] }: Marks): Edit {
  const failures = new Map<string, number>();
  return ({ question }) => {
    if (question.kind === 'sql' && question.sql.includes('email_verified = 0')) return { outcome: returning([{ own: 0, stale: 0 }]) };
    if (question.kind !== 'http' || !question.path.startsWith('/dashboard')) return undefined;
    const at = [A, B, C].indexOf(question.factors.node ?? '');
    const [order = 'hidden', address = 1] = [orders[at], addresses[at]];
    if (question.method === 'HEAD')
      return { outcome: answered(405, '', { headers: order === 'hidden' ? {} : { allow: ORDERS[order] ?? '' } }) };
    if (question.path !== LOGIN) return { outcome: toLogin(address) };
    const name = `${counters[at]} ${question.form?.['username']}`;
    const before = failures.get(name) ?? 0;
    failures.set(name, before + 1);
    return { outcome: toLogin(address, before < (locksAfter[at] ?? 10) ? REFUSED : LOCKED) };
  };
}

const TWO_ARE_ONE = { orders: [0, 0, 2], addresses: [1, 1, 3], counters: [0, 0, 2] } satisfies Marks;
const HIDDEN = { orders: ['hidden', 'hidden', 'hidden'] } satisfies Marks;
const readOnly = { allow: [] };

function inTurn(where: Where, outcomes: readonly [Outcome, Outcome]): Edit {
  let turn = 0;
  return instead(where, () => outcomes[turn++ % 2 === 0 ? 0 : 1]);
}
const listing = (allow = ''): Outcome => answered(405, '', { headers: { allow } });

goesRed(separateProcesses, [
  ...[
    { name: 'read only', cluster: readOnly, proven: false },
    { name: 'by failed logins', cluster: {}, proven: true },
  ].map(
    ({ name, cluster, proven }): Red => ({
      fault: `two of three are one process, ${name}`,
      test: testCase(B),
      code: 'one-process',
      data: { nodes: [A, B], proven },
      cluster,
      stillGreen: [testCase(C)],
      edits: [showing(TWO_ARE_ONE)],
    }),
  ),
  {
    fault: 'all three nodes are one process',
    test: testCase(C),
    code: 'one-process',
    data: { nodes: [A, B, C], proven: true },
    edits: [showing({ orders: [0, 0, 0], counters: [0, 0, 0] })],
  },
  ...(
    [
      ['two nodes have the same order by chance, on machines with different addresses', { orders: [0, 0, 2], addresses: [1, 2, 1] }, [C]],
      ['two nodes have the same order by chance, and all containers have the same address', { orders: [0, 0, 2] }, [C]],
      ['a proxy hides the marks of one', { orders: [0, 'hidden', 2] }, [A, C]],
    ] as const
  ).map(
    ([fault, marks, green]): Red => ({
      fault: `${fault}: nobody is accused without a proof`,
      test: testCase(B),
      status: 'not-applicable',
      code: 'not-declared',
      data: { because: 'no-process-mark' },
      cluster: readOnly,
      stillGreen: green.map(testCase),
      edits: [showing(marks)],
    }),
  ),
  {
    fault: 'one process behind a proxy that hides its marks',
    test: testCase(B),
    code: 'one-process',
    data: { nodes: [A, B], proven: true },
    stillGreen: [testCase(C)],
    edits: [showing({ ...TWO_ARE_ONE, orders: [0, 'hidden', 2] })],
  },
  {
    fault: 'one node locks a name early by itself',
    test: testCase(B),
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'maybe-one-process' },
    stillGreen: [testCase(A), testCase(C)],
    edits: [showing({ ...HIDDEN, locksAfter: [10, 5, 10] })],
  },
  {
    fault: 'all nodes lock a name early',
    test: testCase(B),
    status: 'unknown',
    code: 'inconclusive',
    edits: [showing({ ...HIDDEN, locksAfter: [5, 5, 5] })],
  },
  {
    fault: 'a node never locks a name',
    test: testCase(B),
    status: 'not-applicable',
    code: 'not-declared',
    data: { because: 'no-login-count' },
    stillGreen: [testCase(A)],
    edits: [showing({ ...HIDDEN, locksAfter: [10, 1000, 10] })],
  },
  {
    fault: 'several processes behind one address',
    test: testCase(B),
    code: 'several-processes',
    data: { processes: 2 },
    cluster: readOnly,
    stillGreen: [testCase(A)],
    edits: [showing({}), inTurn(http({ node: B, method: 'HEAD' }), [listing(ORDERS[1]), listing(ORDERS[2])])],
  },
  {
    fault: 'several processes behind one address that hides their marks',
    test: testCase(B),
    code: 'several-processes',
    data: { processes: 2 },
    stillGreen: [testCase(A)],
    edits: [showing(HIDDEN), inTurn(http({ node: B, path: LOGIN }), [toLogin(1, REFUSED), toLogin(2, REFUSED)])],
  },
  {
    fault: 'a node with declared workers has two addresses',
    test: testCase(B),
    code: 'one-process',
    data: { nodes: [A, B], proven: false },
    cluster: declareWorkers(healthy().started.cluster, 2),
    stillGreen: [testCase(C)],
    edits: [showing(TWO_ARE_ONE), servedBy(A, [0, 1]), servedBy(B, [1, 0]), servedBy(C, [2, 3])],
  },
  {
    fault: 'the dashboard is closed',
    test: testCase(B),
    status: 'not-applicable',
    code: 'not-declared',
    stillGreen: [testCase(A)],
    edits: [showing({}), instead(http({ node: B, path: /^\/dashboard/ }), answered(403, 'Forbidden'))],
  },
]);

describe('the requests of the check', () => {
  const sentWith = (marks: Marks, options: RerunOptions = {}): readonly HttpRequest[] =>
    rerun({ ...options, checks: [separateProcesses], edits: [showing(marks)] }).sent.filter((one) => one.kind === 'http');
  const logins = (sent: readonly HttpRequest[]) => sent.filter(({ path }) => path === LOGIN);

  test('a healthy cluster gets only reads and no failed login, whatever is allowed', () => {
    expect(sentWith({}).map(({ method, effect }) => [method, effect])).toEqual(Array.from({ length: 24 }, () => ['HEAD', 'read']));
  });

  test('nodes that look alike get no failed login in a read-only run', () => {
    expect(logins(sentWith(TWO_ARE_ONE, { cluster: readOnly }))).toEqual([]);
  });

  test('nodes that look alike get failed logins, as a mutation, under a name that identifies this tool', () => {
    const sent = logins(sentWith({ orders: [0, 0, 2] }));
    expect([A, B, C].map((node) => sent.filter(({ factors }) => factors.node === node).length)).toEqual([11, 11, 0]);
    expect(sent.every(({ effect, form }) => effect === 'mutates' && String(form?.['username']).startsWith('aisbf-check-'))).toBe(true);
  });

  test('no two runs share a name', () => {
    const nameOf = (seed: string): unknown =>
      logins(sentWith(HIDDEN, { record: { ...healthy(), started: { ...healthy().started, seed } } }))[0]?.form?.['username'];
    expect(nameOf('one')).toMatch(/^aisbf-check-/);
    expect(nameOf('one')).not.toBe(nameOf('two'));
  });
});

describe('nodes that are one process count once in a comparison', () => {
  // Nodes are compared with one another only where no release is declared.
  const { release: _, ...cluster } = healthy().started.cluster;
  const record = { ...healthy(), started: { ...healthy().started, cluster } };
  const resultsOf = (count: number, ...edits: readonly Edit[]) =>
    rerun({
      record,
      checks: [separateProcesses, sameVersion, sameInventory],
      cluster: { nodes: healthy().started.cluster.nodes.slice(0, count) },
      edits: [showing(TWO_ARE_ONE), ...edits],
    }).results;

  test('is inconclusive if both of two nodes are one process', () => {
    const compared = [...resultsOf(2)].filter(([id]) => !id.startsWith('separate-processes'));
    expect(compared.length).toBeGreaterThan(5);
    for (const [, result] of compared) expect(result).toMatchObject({ status: 'unknown', data: { because: 'one-process' } });
  });

  test('two such nodes are no majority against a third', () => {
    const results = resultsOf(3, instead(http({ node: C, identity: 'ops', path: '/version' }), answered(200, { version: '0.99.92' })));
    expect(results.get(`same-version/${C}/-/-/-/version`)).toMatchObject({ status: 'fail', code: 'differs-no-majority' });
  });

  test('two such nodes pass if they agree with a third', () => {
    expect(resultsOf(3).get(`same-version/${A}/-/-/-/version`)).toMatchObject({ status: 'pass' });
  });
});

test.each([
  [0, 'pass', true],
  [1, 'not-evaluated', false],
])('with %i sign-ups that a login would delete, nodes without a fingerprint give %s', (stale, status, logsIn) => {
  const edits = [showing(HIDDEN), instead(sql(/email_verified/), returning([{ own: 0, stale }]))];
  const { results, sent } = rerun({ checks: [separateProcesses], edits });
  expect([...results.values()].map((result) => result.status)).toEqual([status, status, status]);
  expect(sent.some((request) => request.kind === 'http' && request.path === LOGIN)).toBe(logsIn);
});
