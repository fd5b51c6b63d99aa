import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { Outcome } from '../../src/model/observation.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import { Ledgers } from '../../src/runner/targets/ledger.js';
import { answered } from '../checks/outcomes.js';
import { clusterOf } from './clusters.js';

export const TIMEOUT: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'timed out' };

/** Ledgers on a clock that only `wait` and `send` move. `cpuShare` is the share of the time in which this process is not starved. */
export function ledgersOf(cluster: Cluster = clusterOf([]), cpuShare = 1) {
  let nowMs = 0;
  const ledgers = new Ledgers(cluster, { now: () => nowMs, unstarvedMsSince: (fromMs) => cpuShare * (nowMs - fromMs) });
  const wait = (ms: number): void => {
    nowMs += ms;
  };
  const send = (request: ProbeRequest, ms: number, outcome = answered(200, {}, { headersMs: ms }), isLate = false): void => {
    wait(ms);
    ledgers.record(request, outcome, nowMs - ms, { isLate });
  };
  return { ledgers, wait, send };
}
