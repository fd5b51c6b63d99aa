import type { Cluster, Expectation } from '../../src/cluster-file/cluster.js';
import type { TestResult } from '../../src/model/test-result.js';
import { answered, unanswered } from '../checks/outcomes.js';
import { type Edit, http, instead } from './edits.js';
import { healthy } from './records.js';
import type { Red } from './reds.js';

/** The id of the test case on which the limits are tested: a direct chat with the provider alpha on aisbf-3. */
export const DIRECT = 'aisbf-3/ops/direct-alpha/direct/-';

/** Returns the routes of the stored healthy run, each with this limit. */
export const limited = (limit: Partial<Expectation>): Partial<Cluster> => ({
  routes: healthy().started.cluster.routes.map((route) => ({ ...route, expect: { status: 200, ...limit } })),
});

interface LimitViolation {
  readonly code: TestResult['code'];
  /** Gives every chat the latency or the cost that `data` names. */
  readonly measured: Edit;
  /** Every response exceeds the `tight` limit, and none exceeds the `wide` one. */
  readonly tight: Partial<Expectation>;
  readonly wide: Partial<Expectation>;
  /** The expected result data for a direct chat that exceeds the limit. */
  readonly data: Red['data'];
}

/** Returns the test cases that the checks `latency` and `cost` share. An exceeded limit fails. A failed chat is skipped, because `route-matrix` reports it. */
export const limitReds = ({ code, measured, tight, wide, data }: LimitViolation): readonly Red[] => [
  {
    fault: 'a response beyond the limit',
    test: DIRECT,
    code,
    data: { ...data, kind: 'direct', provider: 'alpha' },
    cluster: limited(tight),
    edits: [measured],
  },
  {
    fault: 'a response through the balancer beyond the limit',
    test: '-/ops/support-private/balancer/-',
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
      test: DIRECT,
      status: 'not-evaluated',
      code: 'need-missing',
      data: { chat, provider: 'alpha' },
      stillGreen: ['aisbf-1/ops/direct-alpha/direct/-'],
      cluster: limited(wide),
      edits: [measured, instead(http({ node: 'aisbf-3', chat: true }), outcome)],
    }),
  ),
];
