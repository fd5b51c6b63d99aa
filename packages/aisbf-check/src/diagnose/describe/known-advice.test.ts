import { expect, it } from 'vitest';
import { http, instead, type Where } from '../../../testing/stored/edits.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';

function firstChecksIfTimingOut(requests: Where): readonly string[] {
  const edits = [instead(requests, { kind: 'unanswered', class: 'headers-timeout', message: 'no headers in time' })];
  const { findings } = diagnosedWith({ checks: ['node-health', 'balancer-parity', 'route-matrix'], edits });
  return findings.map(({ firstCheck }) => firstCheck);
}

it('says that the balancer never responds only if no request got a response through it', () => {
  expect(firstChecksIfTimingOut(http({ balancer: true }))).toEqual([expect.stringContaining('never responds')]);
  expect(firstChecksIfTimingOut(http({ balancer: true, method: 'POST' }))).toEqual([
    expect.stringContaining('responded to some requests, and left others unanswered'),
  ]);
});
