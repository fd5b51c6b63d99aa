import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { diagnosedRerun, named } from '../../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, sql } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { contextOf, rerun } from '../../../../testing/stored/rerun.js';
import { neighbourLookup, neighbourPage, neighbourRows, neighbourServesPage } from '../../../../testing/stored/scenarios/neighbour-log.js';
import { returning } from '../../../../testing/stored/store-responses.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { PROBE_REVISION } from '../../../engine/recorded-choices.js';
import { coverageOf } from '../../../report/coverage.js';
import { settle } from '../../../verdict/settle.js';
import { sharedDatabase } from './check.js';

const checks = [sharedDatabase];

const nodeRows = (count: 0 | 1): Edit =>
  instead(({ kind, key }) => kind === 'bracket' && key.includes('log row') && !key.includes('balancer'), {
    kind: 'answered',
    answer: {
      kind: 'bracket',
      before: [],
      stimuli: [],
      problems: [],
      after: [{ outcome: returning(count === 0 ? [] : [{ id: 1 }]), satisfied: count > 0, waitedMs: 1 }],
    },
  });
const anyPage = http({ path: /auth-check/ });
const LOGGING = [instead(anyPage, answered(200, { authenticated: false })), nodeRows(1)];
const SHARED = [neighbourServesPage, neighbourRows(1)];
const SEPARATE = [neighbourServesPage, neighbourRows(0)];
const WARNING = 'database-shared-with-environment: environment staging';
const { neighbours } = healthy().started.cluster;

function run(edits: readonly Edit[], cluster: Partial<Cluster> = {}) {
  const record = { ...healthy(), started: { ...healthy().started, probes: PROBE_REVISION } };
  const diagnosis = diagnosedRerun({ record, checks, edits: [...LOGGING, ...edits], cluster });
  const { view, findings } = diagnosis;
  return {
    findings,
    status: view.cases.find(({ test }) => test.part === 'neighbour-staging')?.result.status,
    gap: coverageOf(view, []).notCovered.find(({ area }) => area === 'the database of staging')?.declare,
    exitCode: settle({ ...diagnosis, checks }).exitCode,
  };
}

const closedDashboards = instead(anyPage, answered(404, 'Not Found'));

test.each<[string, readonly Edit[], Partial<Cluster>]>([
  ['with every permission', SHARED, {}],
  ['with only spends', SHARED, { allow: ['spends'] }],
  ["if our nodes' dashboards are closed", [closedDashboards, ...SHARED], {}],
])("a neighbour's row in our database is a warning %s", (_, edits, cluster) => {
  const { findings, ...others } = run(edits, cluster);
  expect(named(findings)).toEqual([WARNING]);
  expect(findings[0]?.evidence.outside).toEqual({ failed: 0, of: 0 });
  expect(others).toEqual({ status: 'fail', gap: undefined, exitCode: 0 });
});

test('a neighbour on another database passes', () => {
  expect(run(SEPARATE)).toEqual({ findings: [], status: 'pass', gap: undefined, exitCode: 0 });
});

const UNSERVED = 'staging did not serve /dashboard/api/auth-check';
const UNREAD = 'the run could not read id and metadata of dashboard_events';
const NO_CONTROL = 'a request to our own node left no log row to compare with';

test.each<[string, readonly Edit[], string]>([
  ['is down', [instead(neighbourPage, unanswered('refused'))], UNSERVED],
  ['hides its dashboard', [instead(neighbourPage, answered(403, 'Forbidden'))], UNSERVED],
  ['has a login page in front', [instead(neighbourPage, answered(200, '<html>Sign in</html>'))], UNSERVED],
  ['responds, and the log is unreadable', [neighbourServesPage, instead(neighbourLookup, unanswered('store-denied'))], UNREAD],
  ['responds, and MySQL drops the read', [neighbourServesPage, instead(neighbourLookup, unanswered('store-refused'))], UNREAD],
  ["responds, and our nodes' dashboards are closed", [closedDashboards, ...SEPARATE], NO_CONTROL],
  ['responds, and no row reaches our replica', [nodeRows(0), ...SEPARATE], NO_CONTROL],
])('a neighbour that %s is a gap', (_, edits, gap) => {
  expect(run(edits)).toEqual({ findings: [], status: 'not-applicable', gap, exitCode: 0 });
});

test.each<[Partial<Cluster>, string]>([
  [{ allow: [] }, '--allow spends'],
  [{ allow: ['mutates'] }, '--allow spends'],
  [{ neighbours: neighbours.map((neighbour) => omit(neighbour, ['probe'])) }, 'that needs its probe under neighbours'],
])('a neighbour that may get no request is a gap: %j', (cluster, gap) => {
  expect(run(SHARED, cluster)).toEqual({ findings: [], status: undefined, gap, exitCode: 0 });
  expect(rerun({ checks, cluster }).sent.filter(({ factors }) => factors.environment !== undefined)).toEqual([]);
});

test('it adds two pages, one poll and one read, in this order, and no chat', () => {
  const before = new Set(rerun({ checks, cluster: { neighbours: [] } }).sent.map(({ key }) => key));
  const added = rerun({ checks, edits: [...LOGGING, ...SEPARATE] }).sent.filter(({ key }) => !before.has(key));
  expect(added.map((request) => (request.kind === 'http' ? `${request.method} ${request.to.kind}` : request.kind))).toEqual([
    'GET neighbour',
    'GET node',
    'bracket',
    'sql',
  ]);
});

test('a node that is down is not the control', () => {
  expect(run([instead(http({ node: 'aisbf-1' }), unanswered('refused')), ...SEPARATE]).status).toBe('pass');
});

test('a cluster without users has a control too', () => {
  expect(run([instead(sql(/user_api_tokens t/), returning([{ n: 0 }])), ...SEPARATE]).status).toBe('pass');
});

test('a neighbour may be named like a part of the check', () => {
  const cluster = { neighbours: neighbours.map((neighbour) => ({ ...neighbour, name: 'schema' })) };
  expect(named(run(SHARED, cluster).findings)).toEqual(['database-shared-with-environment: environment schema']);
});

test('the printed waiver tolerates the finding, and is unused only after a pass', () => {
  const waivers = parse(run(SHARED).findings[0]?.acceptLines?.join('\n') ?? '');
  expect(run(SHARED, { waivers }).findings).toMatchObject([{ waived: { reason: 'shared on purpose' } }]);
  expect(run(SEPARATE, { waivers }).findings).toMatchObject([{ id: 'waiver-unused' }]);
  expect(run(SHARED, { waivers, allow: [] }).findings).toEqual([]);
  expect(run([instead(neighbourPage, unanswered('refused'))], { waivers }).findings).toEqual([]);
});

test('a record of revision 9 has no such test', () => {
  const parts = sharedDatabase.cells({ ...contextOf(), probeRevision: 9 }).map(({ part }) => part);
  expect(parts).not.toContain('neighbour-staging');
});
