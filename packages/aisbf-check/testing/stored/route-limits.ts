import type { Cluster, Expectation } from '../../src/cluster-file/cluster.js';
import type { TestResult } from '../../src/model/test-result.js';
import { answered, unanswered } from '../checks/outcomes.js';
import { type Edit, http, instead } from './edits.js';
import { healthy } from './records.js';
import type { Red } from './reds.js';

/** The direct chat that limits are held against. */
export const DIRECT = 'aisbf-3/ops/direct-alpha/direct/-';

/** The healthy lab with that limit on every route. */
export const limited = (limit: Partial<Expectation>): Partial<Cluster> => ({
  routes: healthy().started.cluster.routes.map((route) => ({ ...route, expect: { status: 200, ...limit } })),
});

interface Beyond {
  readonly code: TestResult['code'];
  /** Gives every chat the time or the cost that `data` names. */
  readonly measured: Edit;
  /** So low that every response is beyond it, and so high that none is. */
  readonly tight: Partial<Expectation>;
  readonly wide: Partial<Expectation>;
  /** What is said of a direct chat beyond the limit. */
  readonly data: Red['data'];
}

/** How a limit on chats is broken, and what it cannot be held against: chats that fail are for route-matrix to judge. */
export const limitReds = ({ code, measured, tight, wide, data }: Beyond): readonly Red[] => [
  {
    fault: 'a response beyond the limit',
    cell: DIRECT,
    code,
    data: { ...data, kind: 'direct', provider: 'alpha' },
    cluster: limited(tight),
    edits: [measured],
  },
  {
    fault: 'a response through the balancer beyond the limit',
    cell: '-/ops/support-private/balancer/-',
    code,
    data: { kind: 'rotation' },
    cluster: limited(tight),
    edits: [measured],
  },
  ...[
    { fault: 'a chat that fails', chat: 'upstream-failed', outcome: answered(500, { detail: "Error code: 500 - {'error': 'down'}" }) },
    { fault: 'a page instead of a completion', chat: 'garbage', outcome: answered(200, '<html>') },
    { fault: 'no response', chat: 'no-answer', outcome: unanswered('refused') },
  ].map(
    ({ fault, chat, outcome }): Red => ({
      fault,
      cell: DIRECT,
      status: 'not-evaluated',
      code: 'need-missing',
      data: { chat, provider: 'alpha' },
      stillGreen: ['aisbf-1/ops/direct-alpha/direct/-'],
      cluster: limited(wide),
      edits: [measured, instead(http({ node: 'aisbf-3', chat: true }), outcome)],
    }),
  ),
];
