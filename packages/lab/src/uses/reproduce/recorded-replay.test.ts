import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import { expect, test } from 'vitest';
import { stored } from '../../../../aisbf-check/testing/stored/records.js';
import { planReproduction } from './plan-reproduction.js';

test("replays the balancer's 401, but not the 401 that healthy nodes return without a token", () => {
  const { recorded, replayOf } = planReproduction(assessOnItsDay(stored('balancer-drops-authorization'), allChecks));
  const { requests = [], responses = [] } = replayOf(recorded.findings, 'node');
  expect(uniq(responses.map(({ status }) => status))).toEqual([401]);
  expect(uniq(requests.map(({ kind }) => kind.node ?? 'balancer'))).toEqual(['balancer']);
});
