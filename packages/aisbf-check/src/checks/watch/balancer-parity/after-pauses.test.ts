import { describe, expect, it } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import type { ProbeRequest } from '../../../model/probe-request.js';
import { routeMatrix } from '../../verify/route-matrix/check.js';
import { balancerParity } from './check.js';

const ANSWERS = 'balancer-parity/-/-/-/balancer/answers';
const BAD_GATEWAY = answered(502, '<html>Bad Gateway</html>');

const pauseOf = (request: ProbeRequest): number => (request.kind === 'http' ? (request.pauseMs ?? 0) : 0);
const failsAfter = (pauseMs: number): Edit => instead((request) => pauseOf(request) >= pauseMs, BAD_GATEWAY);
const observing = (observeMs: number): Partial<Cluster> => ({ limits: { ...healthy().started.cluster.limits, observeMs } });

describe('a balancer whose idle connections are closed by the nodes', () => {
  it('is detected during the idle time that the run has anyway', () => {
    const { results } = rerun({
      checks: [balancerParity],
      cluster: { ...observing(60_000), allow: ['spends'] },
      edits: [failsAfter(5_000)],
    });
    expect(results.get(ANSWERS)).toMatchObject({
      status: 'fail',
      code: 'balancer-failed',
      data: { failed: 6, of: 6, statuses: { 502: 6 } },
    });
  });

  it('is probed after pauses if it returned one error during the run', () => {
    let chats = 0;
    const oneError = instead((request, one) => http({ balancer: true, chat: true })(request, one) && chats++ === 0, BAD_GATEWAY);
    const { results } = rerun({ checks: [balancerParity, routeMatrix], cluster: observing(0), edits: [oneError, failsAfter(900)] });
    expect(results.get(ANSWERS)).toMatchObject({ status: 'fail', data: { failed: 9, of: 9 } });
  });

  it('does not make a read-only run wait', () => {
    const { results, sent } = rerun({ checks: [balancerParity], cluster: { ...observing(60_000), allow: [] }, edits: [failsAfter(5_000)] });
    expect(results.get(ANSWERS)?.status).toBe('pass');
    expect(sent.some((request) => pauseOf(request) > 0)).toBe(false);
  });
});
