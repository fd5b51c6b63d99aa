import type { Assessment } from 'aisbf-check/runs';
import { allChecks } from 'aisbf-check/runs';
import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { unanswered } from '../../../aisbf-check/testing/checks/outcomes.js';
import { http, instead, taking } from '../../../aisbf-check/testing/stored/edits.js';
import {
  down,
  nodesAt,
  replacing,
  runOf,
  type Situation,
  specFailsOn,
  storedCluster,
} from '../../../aisbf-check/testing/stored/incidents.js';
import type { ExportedFinding } from '../history/metric-tables.js';
import { summariseRun } from '../history/run-summary.js';
import type { PastRun } from '../history/run-tables.js';
import { findingsToExport } from './open-findings.js';

function startedAt(run: Assessment, at: string): Assessment {
  const { record } = run.view;
  return { ...run, view: { ...run.view, record: { ...record, started: { ...record.started, at } } } };
}

interface Night extends Situation {
  readonly exportsNothing?: true;
}

/** Returns the suspects of the errors that the last night exports. */
function suspectsAfter(...nights: readonly Night[]): readonly string[] {
  const runs: PastRun[] = [];
  let exported: readonly ExportedFinding[] = [];
  for (const [day, { exportsNothing, ...situation }] of nights.entries()) {
    const run = startedAt(runOf({ nodes: nodesAt('a', 'b', 'c', 'd'), ...situation }), new Date(Date.UTC(2027, 0, day + 1)).toISOString());
    runs.push(summariseRun(run, allChecks));
    if (exportsNothing) continue;
    const { reported, repeated } = findingsToExport(run, exported, runs);
    exported = [...reported, ...repeated];
  }
  return exported.filter(({ labels }) => labels.severity !== 'warning').map(({ labels }) => labels.suspects);
}

const [second, third] = [specFailsOn({ node: 'aisbf-2' }), specFailsOn({ node: 'aisbf-3' })];
const onSecond: Situation = { edits: [second] };
const onBoth: Situation = { edits: [second, third] };
const STORE_CHECKS = ['identities', 'specs', 'redis-health'];
const redisDown: Situation = { checks: STORE_CHECKS, edits: [instead(({ kind }) => kind === 'redis', unanswered('refused'))] };
const healthy: Situation = { nodes: nodesAt('a', 'b', 'c') };
const withoutRedis: Situation = { ...healthy, checks: STORE_CHECKS, without: ['redis'] };
const slowNode: Situation = { checks: [...STORE_CHECKS, 'node-health'], edits: [taking(http({ node: 'aisbf-2' }), 400)] };
const byHand: Night = { allow: ['spends', 'mutates'], exportsNothing: true };
const BOTH = 'node:aisbf-2,node:aisbf-3';

test.for<readonly [string, readonly Night[], readonly string[]]>([
  ['a fault that spreads keeps its first series', [onSecond, onBoth], [BOTH, 'node:aisbf-2']],
  ['a partial repair ends the wider series', [onBoth, onSecond], ['node:aisbf-2']],
  [
    'a deleted spec does not end a finding that a check showed too',
    [{ edits: [down(2)] }, { specs: [], isInterrupted: true }],
    ['node:aisbf-2'],
  ],
  ['a night without the permission for chats ends nothing', [onSecond, { allow: [] }], ['node:aisbf-2']],
  ['a green night without that permission ends nothing either', [onSecond, { ...healthy, allow: [] }], ['node:aisbf-2']],
  ['a store that leaves the cluster file ends the series', [redisDown, withoutRedis], []],
  ['it does so beside a lasting warning too', [redisDown, { ...withoutRedis, ...slowNode }], []],
  [
    'a finding that another fault hides outlasts the removal of an unrelated store',
    [onSecond, { without: ['redis'], edits: [down(2)] }],
    ['node:aisbf-2', 'node:aisbf-2'],
  ],
  [
    'an interrupted night ends nothing, whatever it lacks',
    [redisDown, { ...withoutRedis, allow: [], isInterrupted: true }],
    ['store:redis'],
  ],
  ['a repair ends the series after a run by hand with more permissions', [onSecond, { ...onSecond, ...byHand }, healthy], []],
  ['a run by hand ends no series of a fault that spreads', [onSecond, { ...onSecond, ...byHand }, onBoth], [BOTH, 'node:aisbf-2']],
])('%s', ([, nights, suspects]) => {
  expect(suspectsAfter(...nights)).toEqual(suspects);
});

test('a stored finding without declarations is repeated while it is untested', () => {
  const [red, green] = [runOf(onSecond), startedAt(runOf({ checks: ['identities'] }), '2099-01-01T00:00:00.000Z')];
  const first = summariseRun(red, allChecks);
  const stored = findingsToExport(red, [], [first]).reported.map((finding) => omit(finding, ['declared', 'allowed']));
  expect(findingsToExport(green, stored, [first, summariseRun(green, allChecks)]).repeated).toHaveLength(1);
});

test('the history gets nothing of a response that failed a spec', () => {
  const [step = expect.unreachable()] = storedCluster().specs?.[0]?.steps ?? [];
  const schema = { type: 'object', propertyNames: { not: { pattern: '@' } }, additionalProperties: { type: 'string' } };
  const spec = { steps: [{ ...step, expect: [{ kind: 'schema', schema, at: step.at } as const] }] };
  const run = runOf({ spec, edits: [replacing({ chat: true }, '"choices"', '"erika@shop.test":1,"choices"')] });
  const { reported } = findingsToExport(run, [], [summariseRun(run, allChecks)]);
  expect(JSON.stringify(run.document.findings.map(({ unmet }) => unmet))).toContain('erika');
  expect(reported).toMatchObject([{ subject: { unmet: [{ expectation: 'schema' }] } }]);
  expect(JSON.stringify(reported)).not.toContain('erika');
});
