import { describe, expect, it } from 'vitest';
import { adminsOnly, answered, unanswered } from '../../../testing/checks/outcomes.js';
import { http, instead, patched } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';
import { rerun } from '../../../testing/stored/rerun.js';
import { routeMatrix } from '../../checks/verify/route-matrix/check.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import type { RunRecord } from '../../record/events.js';
import type { Check, CheckContext } from '../check.js';

const ROTATION = 'support-private-rotation';
const GROUP = `rotation/${ROTATION}`;
const NOT_FOUND = answered(400, { detail: `Rotation '${ROTATION}' not found. Available: []` });

/** The playbook's cluster with a balancer. It has no global token to list a rotation's members, and the user's role is not declared. */
function fourInputs(user: 'admin' | 'alice', change: Partial<Cluster> = {}): RunRecord {
  const record = healthy();
  const { mysql: _mysql, redis: _redis, identities, ...rest } = record.started.cluster;
  const own = identities.filter(({ id }) => id === user).map(({ role: _, ...identity }) => identity);
  const routes = [{ id: 'support', model: `rotation:${ROTATION}`, identities: [user], expect: { status: 200 } }];
  const cluster = { ...rest, identities: own, dashboards: [], neighbours: [], routes, ...change };
  return { ...record, started: { ...record.started, cluster } };
}

const checks = [routeMatrix];
const chatsOf = (sent: readonly ProbeRequest[]): readonly HttpRequest[] =>
  sent.flatMap((request) => (request.kind === 'http' && request.chat !== undefined ? [request] : []));
const placeOf = ({ to }: HttpRequest): string => (to.kind === 'node' ? to.id : to.kind);
const modelOf = ({ body }: HttpRequest): string => JSON.parse(JSON.stringify(body)).model;

describe('a rotation whose members no identity can list', () => {
  it('is called on one node, then on the others, and through the balancer last, all in one group', () => {
    const { sent, results } = rerun({ record: fourInputs('admin'), checks });
    expect(chatsOf(sent).map(placeOf)).toEqual(['aisbf-1', 'aisbf-2', 'aisbf-3', 'balancer']);
    expect(new Set(chatsOf(sent).map(({ chat }) => chat?.sentinel))).toEqual(new Set([GROUP]));
    expect(new Set([...results.values()].map(({ status }) => status))).toEqual(new Set(['pass']));
  });

  it('is first called on the next node if one is down, and the failure names that node', () => {
    const { results } = rerun({ record: fourInputs('admin'), checks, edits: [instead(http({ node: 'aisbf-1' }), unanswered('refused'))] });
    expect(results.get('route-matrix/aisbf-1/admin/support/direct/-')).toMatchObject({ status: 'fail', code: 'no-answer' });
    expect(results.get('route-matrix/aisbf-2/admin/support/direct/-')).toMatchObject({ status: 'pass' });
  });

  it('is not called again after a new cooldown key appears, on a node or through the balancer', () => {
    const { redis } = healthy().started.cluster;
    let scans = 0;
    const newKey = instead(
      (request) => request.kind === 'redis' && request.op.name === 'scan',
      () => ({ kind: 'answered', answer: { kind: 'redis', keys: scans++ === 0 ? [] : ['aisbf:prod:provider_disabled:alpha'] } }),
    );
    const { sent, results } = rerun({ record: fourInputs('admin', redis && { redis }), checks, edits: [newKey] });
    expect(chatsOf(sent).map(placeOf)).toEqual(['aisbf-1']);
    for (const testCase of ['aisbf-2/admin/support/direct/-', 'aisbf-3/admin/support/direct/-', '-/admin/support/balancer/-'])
      expect(results.get(`route-matrix/${testCase}`)).toMatchObject({ status: 'not-evaluated', data: { because: 'would-trip-cooldown' } });
  });

  it('stays in its group through the balancer if one node rejects the user', () => {
    const refusal = instead(http({ node: 'aisbf-1', identity: 'admin' }), answered(403, { error: 'Invalid authentication token' }));
    const { sent } = rerun({ record: fourInputs('admin'), edits: [refusal] });
    const [through] = chatsOf(sent).filter(({ to }) => to.kind === 'balancer');
    expect(through?.chat).toMatchObject({ sentinel: GROUP });
    expect(through?.chat?.providers).toBeUndefined();
  });
});

describe('a user who is no administrator', () => {
  /** Every node refuses a global rotation to such a user. The given nodes do not list it either. */
  const resultsWithout = (nodes: readonly string[]) => {
    const unlisted = nodes.map((node) =>
      patched(http({ node, path: '/' }), ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), rotations: [] }) })),
    );
    return rerun({ record: fourInputs('alice'), checks, edits: [instead(http({ chat: true }), adminsOnly), ...unlisted] }).results;
  };

  it('fails for the missing role on every node and through the balancer', () => {
    const results = [...resultsWithout([]).values()];
    expect(results.map(({ status, code }) => `${status} ${code}`)).toEqual(Array(4).fill('fail role-missing'));
    for (const { reason } of results) expect(reason).toContain('global routes need the role admin');
  });

  it('has a failed route on the node that lacks it', () => {
    const results = resultsWithout(['aisbf-3']);
    expect(results.get('route-matrix/aisbf-3/alice/support/direct/-')).toMatchObject({ status: 'fail', code: 'route-unknown' });
    expect(results.get('route-matrix/-/alice/support/balancer/-')).toMatchObject({ status: 'fail', code: 'role-missing' });
  });

  it('has a failed route through the balancer where no node has it', () => {
    const results = resultsWithout(['aisbf-1', 'aisbf-2', 'aisbf-3']);
    expect(new Set([...results.values()].map(({ status, code }) => `${status} ${code}`))).toEqual(new Set(['fail route-unknown']));
  });
});

describe('the endpoints through which a user calls a global route', () => {
  const SECOND = `user-rotation/${ROTATION}`;
  const ways = [GROUP, SECOND].map((model) => ({ path: '/api/u/admin/chat/completions', model }));
  const withWays = memoizePerObject((ctx: CheckContext): CheckContext => ({ ...ctx, contract: { ...ctx.contract, chatWays: () => ways } }));
  /** The route matrix with a contract that has 2 such endpoints. */
  const twoWays: Check = { ...routeMatrix, judge: (test, ctx) => routeMatrix.judge(test, withWays(ctx)) };

  it('are tried in order until one is not rejected, and the one that completed is kept', () => {
    const completion = answered(200, {
      id: 'c-1',
      object: 'chat.completion',
      created: 1,
      model: ROTATION,
      choices: [{ index: 0, message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }],
    });
    const onlySecond = instead(http({ chat: true }), ({ question }) =>
      question.kind === 'http' && modelOf(question) === SECOND ? completion : NOT_FOUND,
    );
    const { sent, results } = rerun({ record: fourInputs('admin'), checks: [twoWays], edits: [onlySecond] });
    expect(chatsOf(sent).map((request) => `${placeOf(request)} ${modelOf(request)}`)).toEqual([
      `aisbf-1 ${GROUP}`,
      `aisbf-1 ${SECOND}`,
      `aisbf-2 ${SECOND}`,
      `aisbf-3 ${SECOND}`,
      `balancer ${SECOND}`,
    ]);
    expect(new Set([...results.values()].map(({ status }) => status))).toEqual(new Set(['pass']));
  });

  it('need no other node if one node is selected and its first endpoint completes', () => {
    const selection = { node: ['aisbf-2'], identity: ['admin'], route: ['support-private'] };
    const { sent, results } = rerun({ checks: [twoWays], selection });
    expect([...results.values()]).toMatchObject([{ status: 'pass' }]);
    expect(new Set(chatsOf(sent).map(placeOf))).toEqual(new Set(['aisbf-2']));
  });

  it("do not exist for a global token and a user's route, and the reason says what to declare", () => {
    const routes = [{ id: 'mine', model: 'user-rotation:mine', identities: ['ops'], expect: { status: 200 } }];
    const result = rerun({ checks, cluster: { routes } }).results.get('route-matrix/aisbf-1/ops/mine/direct/-');
    expect(result).toMatchObject({ status: 'not-evaluated', code: 'need-missing' });
    expect(result?.reason).toContain('add identities: [{ username:');
  });
});
