// `replay`, `compare` and the night judge the same two records here.
import type { Assessment } from 'aisbf-check/runs';
import { allChecks, compareRuns } from 'aisbf-check/runs';
import { memoize } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { chooseFindings } from '../../../aisbf-check/src/cli/replay/chosen-findings.js';
import { exitCodeOf, verify } from '../../../aisbf-check/src/cli/replay/verify.js';
import { answered } from '../../../aisbf-check/testing/checks/outcomes.js';
import { http, instead } from '../../../aisbf-check/testing/stored/edits.js';
import {
  alphaFailsOn,
  down,
  nodeAt,
  nodesAt,
  podsAt,
  rejected,
  replacing,
  runOf,
  type Situation,
  specFailsOn,
  storedCluster,
  storedCompletion,
  storedGate,
} from '../../../aisbf-check/testing/stored/incidents.js';
import { alertTitle } from '../alerts/alert-text.js';
import { dueAlerts } from '../alerts/due-alerts.js';
import { trackFindingEpisodes } from './episodes.js';
import { summariseRun } from './run-summary.js';
import { ALL_TIME, HistoryStore } from './store.js';

function replayOf(recorded: Assessment, replay: Assessment): string {
  const verification = verify(chooseFindings(recorded, {}), [], { recorded, replay });
  const outcomes = verification.findings.map(({ outcome, why }) => (outcome === 'fixed' && why.includes('removed') ? 'removed' : outcome));
  return [...outcomes, ...verification.newErrors.map(() => 'new error'), `exit ${exitCodeOf(verification)}`].join(', ');
}

/** Returns the alerts of each night. */
function nights(...runs: Assessment[]): readonly string[] {
  using store = new HistoryStore(':memory:');
  return runs.map((run, day) => {
    const at = new Date(Date.UTC(2027, 0, day + 1)).toISOString();
    const summary = { ...summariseRun(run, allChecks), at };
    store.add([{ file: at, summary }]);
    const { id } = store.seriesOf(summary.subject);
    const episodes = trackFindingEpisodes(store.runs(id, ALL_TIME)).filter(({ severity }) => severity !== 'warning');
    const due = dueAlerts(id, episodes, store.alerts(id, 'slack'), { now: new Date(at), remindAfterHours: 999, findings: new Map() });
    for (const alert of due) store.addAlert('slack', { ...alert, at });
    return due
      .map((alert) => (/^Resolved.*removed/.test(alertTitle(alert)) ? 'removed' : alert.kind))
      .toSorted()
      .join(', ');
  });
}

type Row = readonly [since: string, later: Situation, replay: string, night: string];

const redRunOf = memoize(runOf);

function table(fault: string, red: Situation, rows: readonly Row[]): void {
  describe(fault, () => {
    test.for(rows)('%s', ([, change, replay, night]) => {
      const [recorded, later] = [redRunOf(red), runOf({ ...red, edits: [], ...change })];
      expect([replayOf(recorded, later), ...nights(recorded, later, later)]).toEqual([replay, 'new', night, '']);
    });
  });
}

const FIXED = ['fixed, exit 0', 'resolved'] as const;
const ONGOING = ['still-fails, exit 1', ''] as const;
const REPLACED = ['removed, exit 0', 'removed'] as const;
const DELETED = ['cannot-replay, exit 1', 'removed'] as const;
const UNTESTED = ['cannot-replay, exit 1', 'untested'] as const;

const drain = { reason: 'under repair', expires: '2999-01-01' };
const [A, B, C] = [nodeAt(1, 'a'), nodeAt(2, 'b'), nodeAt(3, 'c')];
const onlyOps = storedCluster().identities.filter(({ id }) => id === 'ops');

table('the second of two nodes is down', { nodes: [A, B], edits: [down(2)] }, [
  ['it was repaired', {}, ...FIXED],
  ['it was repaired, and the file was renamed', { file: 'shop.yaml' }, ...FIXED],
  ['it was repaired, and got another id', { nodes: [A, nodeAt(3, 'b')] }, ...FIXED],
  ['nothing changed', { edits: [down(2)] }, ...ONGOING],
  ['it was replaced', { nodes: [A, C] }, ...REPLACED],
  ['it was replaced, and the file is named by its path', { nodes: [A, C], file: './aisbf-check.yaml' }, ...REPLACED],
  ['it was replaced under its id', { nodes: nodesAt('a', 'c') }, ...REPLACED],
  ['it was deleted from the file', { nodes: [A] }, ...DELETED],
  ['it was drained', { nodes: [A, { ...B, drain }] }, ...UNTESTED],
  ['its replacement is drained', { nodes: [A, { ...C, drain }] }, ...UNTESTED],
  ['its replacement is down too', { nodes: [A, C], edits: [down(3)] }, 'different, exit 1', 'new, untested'],
  ['it was replaced, and the run was interrupted', { nodes: [A, C], isInterrupted: true }, 'cannot-replay, exit 1', ''],
  ['it was replaced, and its spec was deleted', { nodes: [A, C], specs: [] }, ...UNTESTED],
  ['it was deleted with a store', { nodes: [A], without: ['mysql'] }, ...UNTESTED],
  ['it was deleted with the balancer', { nodes: [A], without: ['entry'] }, ...UNTESTED],
  ['another file shares the history', { nodes: [A, C], file: 'other.yaml' }, ...UNTESTED],
  [
    'another file has its id, which counts only if the user names that file',
    { nodes: nodesAt('a', 'c'), file: 'other.yaml' },
    'fixed, exit 0',
    'untested',
  ],
]);

table('the last of three nodes without ids is down', { nodes: [A, B, C], edits: [down(3)] }, [
  ['the first was deleted', { nodes: nodesAt('b', 'c'), edits: [down(2)] }, 'different, exit 1', 'new, untested'],
  ['the first was deleted, and the last drained', { nodes: [nodeAt(1, 'b'), { ...nodeAt(2, 'c'), drain }] }, ...UNTESTED],
  ['the first was deleted, and the last repaired', { nodes: nodesAt('b', 'c') }, ...FIXED],
]);

table('the second of three nodes without ids is down', { nodes: [A, B, C], edits: [down(2)] }, [
  [
    'the first was deleted, so a healthy node has its id',
    { nodes: nodesAt('b', 'c'), edits: [down(1)] },
    'different, exit 1',
    'new, untested',
  ],
  ['it was deleted', { nodes: nodesAt('a', 'c') }, ...DELETED],
  ['it was deleted, and its check no longer runs', { nodes: [A, C], checks: ['same-version'] }, ...UNTESTED],
]);

table('a node is down beside a drained one', { nodes: [A, B, { ...C, drain }], edits: [down(2)] }, [
  ['it was replaced', { nodes: [A, nodeAt(2, 'd'), { ...C, drain }] }, ...REPLACED],
]);

table('a pod is down', { ...podsAt(['a', 'b', 'c']), edits: [down(3)] }, [
  ['it was repaired', {}, ...FIXED],
  ['a new pod took its place', podsAt(['a', 'b', 'd']), ...FIXED],
  ['it left DNS', podsAt(['a', 'b']), ...UNTESTED],
  ['it left DNS, and the file expects fewer pods', podsAt(['a', 'b'], { count: 2 }), ...FIXED],
  ['it was repaired, and another pod left', podsAt(['a', 'c']), ...FIXED],
  ['the name was replaced', podsAt(['d', 'e'], { url: 'http://green:17765' }), ...REPLACED],
]);

const [onFirst, onSecond, onThird] = [specFailsOn({ node: A.id }), specFailsOn({ node: B.id }), specFailsOn({ node: C.id })];

table('a spec fails on one node', { nodes: [A, B, C], edits: [onThird] }, [
  ['it was repaired', {}, ...FIXED],
  ['the repair broke it on the other nodes', { edits: [onFirst, onSecond] }, 'different, new error, exit 1', 'new, resolved'],
  ['the repair took another node down', { edits: [down(1)] }, 'fixed, new error, exit 1', 'new, resolved'],
  ['it spread', { edits: [onSecond, onThird] }, 'still-fails, new error, exit 1', 'new'],
  ['the node was deleted', { nodes: [A, B] }, ...DELETED],
  ['the node was deleted, and another one fails', { nodes: [A, B], edits: [down(1)] }, 'cannot-replay, new error, exit 1', 'new, untested'],
  ['the spec was renamed', { spec: { name: 'the bot answers' } }, ...UNTESTED],
  ['the spec was deleted', { specs: [] }, ...UNTESTED],
  ['the spec is skipped', { spec: { skip: 'later' } }, ...UNTESTED],
  ['the spec leaves the node out', { spec: { on: [A.id, B.id] } }, ...UNTESTED],
  ['chats are not allowed', { allow: [] }, 'cannot-replay, exit 1', ''],
]);

table('a spec fails on two nodes', { nodes: [A, B, C], edits: [onSecond, onThird] }, [
  ['one was repaired', { edits: [onThird] }, 'different, exit 1', 'new, resolved'],
  ['one was deleted', { nodes: [A, B], edits: [onSecond] }, 'different, exit 1', 'new, untested'],
  ['one was deleted, and one drained', { nodes: [A, { ...B, drain }] }, ...UNTESTED],
  ['one was deleted, and one repaired', { nodes: [A, B] }, ...DELETED],
  ['both were deleted', { nodes: [A] }, ...DELETED],
]);

table('a spec fails everywhere', { nodes: [A, B], edits: [specFailsOn({})] }, [
  ['all nodes were replaced', { nodes: [C] }, ...REPLACED],
  ['it was repaired, and one node replaced', { nodes: [A, C] }, ...FIXED],
]);

const asOps: Situation = { identities: onlyOps, spec: { identities: ['ops'] } };
const opsMayChat = instead(http({ identity: 'ops', chat: true }), storedCompletion);

table("a user's token is rejected", { nodes: [A, B], edits: [rejected({ identity: 'admin' })] }, [
  ['it was repaired, and all nodes were replaced', { nodes: [C] }, ...FIXED],
  ['the user was deleted from the file', { ...asOps, edits: [opsMayChat] }, ...DELETED],
  ['the user was deleted with the spec', { identities: onlyOps, specs: [] }, ...UNTESTED],
  ['user, spec, balancer and stores were deleted', { identities: onlyOps, specs: [], without: ['entry', 'mysql', 'redis'] }, ...UNTESTED],
]);

const withoutAlpha = replacing({ path: '/api/rotations' }, '"alpha"', '"beta"');
const alphaGetsNoChat = instead((request) => request.kind === 'http' && request.chat?.providers?.join() === 'alpha', {
  kind: 'withheld',
  because: 'budget',
  detail: '',
});

table('a provider fails', { edits: [alphaFailsOn({})] }, [
  ['it was repaired', {}, ...FIXED],
  ['it left its routes', { edits: [withoutAlpha] }, ...REPLACED],
  ['it left its routes, and the file has moved', { edits: [withoutAlpha], file: 'v2/aisbf-check.yaml' }, ...REPLACED],
  ['it left the routes of another file', { edits: [withoutAlpha], file: 'staging.yaml' }, 'removed, exit 0', 'untested'],
  ['it got no chat', { edits: [alphaGetsNoChat] }, ...UNTESTED],
  [
    'the lists of models lack it',
    { edits: [alphaGetsNoChat, replacing({ path: /(models|providers|^\/)$/ }, 'alpha', 'beta')] },
    ...UNTESTED,
  ],
  [
    'it left the routes of one node',
    { edits: [alphaGetsNoChat, replacing({ node: A.id, path: '/api/rotations' }, '"alpha"', '"beta"')] },
    ...UNTESTED,
  ],
  [
    'one node does not list its routes',
    { edits: [withoutAlpha, instead(http({ node: C.id, path: '/api/rotations' }), answered(404, {}))] },
    ...UNTESTED,
  ],
]);

table('a provider fails on one node', { nodes: [A, B], edits: [alphaFailsOn({ node: B.id })] }, [
  ['the node was replaced', { nodes: [A, C] }, ...REPLACED],
  ['the provider left its routes', { edits: [withoutAlpha] }, ...REPLACED],
]);

table('the balancer fails', { edits: [instead(http({ balancer: true }), answered(502, 'Bad Gateway'))] }, [
  ['it was repaired', {}, ...FIXED],
  ['it was deleted from the file', { without: ['entry'] }, ...UNTESTED],
]);

table(
  'MySQL is down',
  {
    checks: ['identities', 'database-state'],
    edits: [instead(({ kind }) => kind === 'sql', { kind: 'unanswered', class: 'store-refused', message: '' })],
  },
  [['it was deleted from the file', { without: ['mysql'] }, ...UNTESTED]],
);

test('of two faults, only the repaired one is fixed', () => {
  const [both, one, none] = [storedGate('two-faults'), storedGate('one-of-two-repaired'), storedGate('healthy')];
  expect(replayOf(both, one)).toBe('fixed, still-fails, exit 1');
  expect(replayOf(both, none)).toBe('fixed, fixed, exit 0');
  expect(nights(both, one, none)).toEqual(['new, new', 'resolved', 'resolved']);
});

test('a finding that was untested is resolved by a later removal, and is new if its node returns', () => {
  const red = runOf({ nodes: [A, B], edits: [down(2)] });
  const [drained, deleted] = [runOf({ nodes: [A, { ...B, drain }] }), runOf({ nodes: [A] })];
  expect(nights(red, drained, deleted, red)).toEqual(['new', 'untested', 'removed', 'new']);
  expect([drained, deleted].map((later) => compareRuns(red, later).resolved.length)).toEqual([0, 1]);
});
