import { expect, test } from 'vitest';
import { context } from '../../../../testing/checks/context.js';
import { wanted } from '../../../../testing/checks/judged.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { asIdentity, tokenProbe, toNode } from '../../../engine/probes/http.js';
import type { Outcome } from '../../../model/observation.js';
import { nodeHealth } from './check.js';

const N = 'aisbf-3/-/-/-/-';
const always = (outcome: Outcome): readonly Edit[] => [instead(http({ node: 'aisbf-3' }), outcome)];

function everyThirdNewConnection(): Where {
  let turn = 0;
  return (request) => request.kind === 'http' && request.fresh === true && request.factors.node === 'aisbf-3' && ++turn % 3 === 0;
}

goesRed(nodeHealth, [
  {
    fault: 'every response of a node is slow',
    record: 'node-slow@aisbf-1',
    test: 'aisbf-1/-/-/-/steady',
    code: 'too-slow',
    data: { ms: 5003, othersMs: 10 },
    stillGreen: ['healthy-node/-/-/-/steady', 'aisbf-1/-/-/-/-'],
  },
  {
    fault: 'the first response on each new connection to a node is slow',
    record: 'node-slow-to-connect@aisbf-1',
    test: 'aisbf-1/-/-/-/steady',
    code: 'too-slow',
    data: { ms: 2606, othersMs: 51, onNewConnections: true },
    stillGreen: ['healthy-node/-/-/-/steady', 'aisbf-1/-/-/-/-'],
  },
  {
    fault: 'a node pauses repeatedly',
    record: 'node-pauses@aisbf-1',
    test: 'aisbf-1/-/-/-/steady',
    code: 'pauses',
    data: { elsewhere: 0 },
    stillGreen: ['aisbf-3/-/-/-/steady', 'aisbf-2/-/-/-/steady', 'aisbf-1/-/-/-/-'],
  },
  {
    fault: 'one worker uses another database',
    record: 'node-worker-on-sqlite@aisbf-2',
    test: 'aisbf-2/-/-/-/steady',
    code: 'refused',
    data: { pattern: 'workers', refusal: 'unknown-token', lost: 17, of: 40 },
    stillGreen: ['aisbf-2/-/-/-/-', 'aisbf-1/-/-/-/steady', 'aisbf-2/-/-/-/connections'],
  },
  { fault: 'a node is down', record: 'node-down@aisbf-2', test: 'aisbf-2/-/-/-/steady', status: 'not-applicable', code: 'inconclusive' },
  {
    fault: 'every third new connection reset',
    test: 'aisbf-3/-/-/-/connections',
    code: 'no-answer',
    data: { class: 'reset', lost: 2, of: 6 },
    stillGreen: [N, 'aisbf-1/-/-/-/connections'],
    edits: [instead(everyThirdNewConnection(), unanswered('reset'))],
  },
  {
    fault: 'a node rate-limits its clients',
    record: 'node-rate-limits@aisbf-2',
    test: 'aisbf-2/-/-/-/connections',
    code: 'rate-limited',
    data: { by: 'client', status: 429 },
  },
  {
    fault: 'this machine cannot send',
    test: 'aisbf-3/-/-/-/connections',
    status: 'unknown',
    code: 'observer-failed',
    edits: always(unanswered('observer')),
  },
  { fault: 'a malformed response', test: 'aisbf-3/-/-/-/connections', code: 'garbage', edits: always(answered(200, '<html>')) },
  {
    fault: 'a node is down',
    record: 'node-down@aisbf-2',
    test: 'aisbf-2/-/-/-/-',
    code: 'no-answer',
    data: { class: 'refused' },
    stillGreen: ['aisbf-1/-/-/-/-'],
  },
  { fault: 'this machine cannot send', test: N, status: 'unknown', code: 'observer-failed', edits: always(unanswered('observer')) },
  {
    fault: 'other token',
    record: 'node-lacks-global-token@aisbf-1',
    test: 'aisbf-1/-/-/-/-',
    code: 'refused',
    data: { refusal: 'unknown-token', status: 403 },
    stillGreen: ['aisbf-3/-/-/-/-'],
  },
  {
    fault: 'health 500',
    test: N,
    code: 'unexpected-status',
    data: { status: 500, expected: 200 },
    edits: always(answered(500, 'Internal Server Error')),
  },
  { fault: 'a malformed health response', test: N, code: 'garbage', edits: always(answered(200, { status: 'fine' })) },
]);

test('all checks share the token probe of an identity', () => {
  const ctx = context();
  const key = tokenProbe(ctx, toNode('n1'), asIdentity('ops')).key;
  expect(wanted(nodeHealth, { check: 'node-health', node: 'n1' }, ctx).map((request) => request.key)).toEqual([key]);
});
