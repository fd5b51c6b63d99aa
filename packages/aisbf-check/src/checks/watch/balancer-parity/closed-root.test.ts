import { describe, expect, it, test } from 'vitest';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../../testing/stored/edits.js';
import { stored } from '../../../../testing/stored/records.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { balancerParity } from './check.js';

const ANSWERS = 'balancer-parity/-/-/-/balancer/answers';
const GETS = http({ balancer: true, method: 'GET' });
const POSTS = http({ balancer: true, method: 'POST' });

const page = (status: number) => answered(status, '<html>', { headers: { 'content-type': 'text/html', server: 'nginx' } });

/** The balancer in this record forwards only chats, so the record has the nodes' responses to empty chats through it. */
const resultsOf = (edits: readonly Edit[], cluster: Partial<Cluster> = {}) =>
  rerun({ record: stored('chats-only'), checks: [balancerParity], cluster, edits }).results;

test.each([
  [404, 'not-applicable'],
  [400, 'fail'],
])('a gateway that returns 400 for an empty chat and %i for the root: %s', (rootStatus, status) => {
  const edits = [instead(GETS, answered(rootStatus, { message: 'rejected' })), instead(POSTS, answered(400, { message: 'rejected' }))];
  expect(resultsOf(edits).get(ANSWERS)?.status).toBe(status);
});

describe('a balancer that does not forward GET /', () => {
  const codes = (status: number, cluster: Partial<Cluster> = {}) =>
    [...resultsOf([instead(GETS, page(status))], cluster).values()].map(({ status, code }) => `${status} ${code}`);

  it.each([200, 302, 403, 404, 503])('is evaluated with empty chats if GET / returns HTTP %i', (status) => {
    expect(codes(status)).toEqual(['pass ok', 'pass ok', 'pass ok', 'pass ok']);
  });

  it.each([
    ['a redirect without a page', answered(302, '', { headers: { location: '/login' } })],
    ['the JSON of another service', answered(200, { service: 'shop' })],
    ['a closed connection', unanswered('reset')],
  ])('passes if GET / gets %s', (_, outcome) => {
    expect(resultsOf([instead(GETS, outcome)]).get(ANSWERS)).toMatchObject({ status: 'pass', data: { isRootClosed: true } });
  });

  it('says what to declare if no identity may chat', () => {
    expect(new Set(codes(404, { identities: [] }))).toEqual(new Set(['not-evaluated need-missing']));
  });

  it('still fails if chats reach no node either', () => {
    expect(resultsOf([instead(http({ balancer: true }), page(404))]).get(ANSWERS)).toMatchObject({
      status: 'fail',
      code: 'balancer-failed',
    });
  });

  it('does not mistake failures for a blocked root path', () => {
    expect(codes(502)).toContain('fail balancer-failed');
  });
});
