import { describe, expect, it, test } from 'vitest';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { rerun } from '../../../testing/stored/rerun.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { balancerParity } from './check.js';

const ANSWERS = 'balancer-parity/-/-/-/balancer/answers';
const GETS = http({ balancer: true, method: 'GET' });
const POSTS = http({ balancer: true, method: 'POST' });

const page = (status: number) => answered(status, '<html>', { headers: { 'content-type': 'text/html', server: 'nginx' } });

/** That lab passes only chats on, so its record holds what nodes say to empty ones through the balancer. */
const resultsOf = (edits: readonly Edit[], cluster: Partial<Cluster> = {}) =>
  rerun({ record: stored('chats-only'), checks: [balancerParity], cluster, edits }).results;

test.each([
  [404, 'not-applicable'],
  [400, 'fail'],
])('a gateway that returns 400 for an empty chat and %i for the root: %s', (rootStatus, status) => {
  const edits = [instead(GETS, answered(rootStatus, { message: 'rejected' })), instead(POSTS, answered(400, { message: 'rejected' }))];
  expect(resultsOf(edits).get(ANSWERS)?.status).toBe(status);
});

describe('a balancer whose root is not for applications', () => {
  const codes = (status: number, cluster: Partial<Cluster> = {}) =>
    [...resultsOf([instead(GETS, page(status))], cluster).values()].map(({ status, code }) => `${status} ${code}`);

  it.each([200, 302, 403, 404, 503])('HTTP %i: is judged by what applications request', (status) => {
    expect(codes(status)).toEqual(['pass ok', 'pass ok', 'pass ok', 'pass ok']);
  });

  it.each([
    ['a redirect without a page', answered(302, '', { headers: { location: '/login' } })],
    ['the JSON of another service', answered(200, { service: 'shop' })],
    ['a closed connection', unanswered('reset')],
  ])('%s is no failure', (_, outcome) => {
    expect(resultsOf([instead(GETS, outcome)]).get(ANSWERS)).toMatchObject({ status: 'pass', data: { isRootClosed: true } });
  });

  it('says what to declare where nobody may chat', () => {
    expect(new Set(codes(404, { identities: [] }))).toEqual(new Set(['not-evaluated need-missing']));
  });

  it('still fails where chats meet nobody either', () => {
    expect(resultsOf([instead(http({ balancer: true }), page(404))]).get(ANSWERS)).toMatchObject({
      status: 'fail',
      code: 'balancer-failed',
    });
  });

  it('does not take failures for a closed root', () => {
    expect(codes(502)).toContain('fail balancer-failed');
  });
});
