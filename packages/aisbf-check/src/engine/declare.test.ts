// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so

import { describe, expect, it, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { baseCluster, context, ops } from '../../testing/checks/context.js';
import { http, instead } from '../../testing/stored/edits.js';
import { healthy } from '../../testing/stored/records.js';
import { rerun } from '../../testing/stored/rerun.js';
import { allChecks, checkById } from '../checks/registry.js';
import { consistency } from '../checks/verify/consistency/check.js';
import { sharedCache } from '../checks/verify/shared-cache/check.js';
import { sharedDatabase } from '../checks/verify/shared-database/check.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { parseCluster } from '../cluster-file/load.js';
import type { RunRecord } from '../record/events.js';
import { canPass } from '../verdict/required-checks.js';
import { DECLARATIONS } from './declare.js';
import { notEvaluated, skippedForMissingSetting, worst } from './results.js';

const FILE = {
  name: 'example',
  nodes: ['http://10.0.0.11:17765', 'http://10.0.0.12:17765'],
  identities: [
    { id: 'ops', kind: 'global', token: '${OPS_TOKEN}' },
    { username: 'alice', token: '${ALICE_TOKEN}' },
  ],
};
const NAMES = ['OPS_TOKEN', 'ALICE_TOKEN', 'PROBE_TOKEN', 'LIMITED_TOKEN', 'DESK_PASSWORD'];
const URLS = { MYSQL_URL: 'mysql://a@db/x', MYSQL_WRITE_URL: 'mysql://b@db/x', REDIS_URL: 'redis://cache/0' };
const env = { ...Object.fromEntries(NAMES.map((name) => [name, `value-of-${name}`])), ...URLS };

test.each(Object.entries(DECLARATIONS))('the example line of %s can be copied into a cluster file', (_name, { key, example }) => {
  const line: unknown = parse(example);
  const text = stringify({ ...FILE, ...(typeof line === 'object' ? line : {}) });
  expect(() => parseCluster(text, { file: 'c.yaml', env, readFile: () => '' })).not.toThrow();
  expect(Object.keys(Object(line))).toEqual([key.split(/[.[]/)[0]]);
});

/** A cluster with nodes but without identities. */
const bare: Cluster = (() => {
  const { entry: _1, dashboards: _2, mysql: _3, redis: _4, rateLimit: _5, ...rest } = baseCluster;
  return { ...rest, identities: [], neighbours: [], routes: [] };
})();

describe('a check that lacks a setting', () => {
  const ctx = { ...context(), cluster: bare };
  /** No added line would help a cluster whose URLs are all plain HTTP. */
  const missing = allChecks.filter((check) => check.id !== 'tls' && check.notApplicable(ctx) !== undefined);

  it('occurs with a cluster file that has only nodes', () => {
    expect(missing.map(({ id }) => id)).toEqual(
      expect.arrayContaining(['latency', 'cost', 'consistency', 'same-user-config', 'streaming', 'isolation', 'shared-database']),
    );
  });

  it.each(missing.map(({ id }) => id))('%s names the line to add', (id) => {
    const why = checkById(id)?.notApplicable(ctx) ?? '';
    expect(Object.values(DECLARATIONS).some(({ example }) => why.includes(`; add ${example}`))).toBe(true);
  });

  it.each([
    ['latency', 'maxLatencyMs'],
    ['cost', 'maxTokens'],
    ['consistency', 'consistency: ['],
    ['same-user-config', 'harness: true'],
    ['streaming', 'streaming: true'],
    ['isolation', 'mysql: {'],
  ])('%s: %s', (id, line) => expect(checkById(id)?.notApplicable(ctx)).toContain(line));
});

/** The healthy lab, with a cluster file that does not declare the database. */
function withoutMysql(): RunRecord {
  const { mysql: _, ...cluster } = healthy().started.cluster;
  return { ...healthy(), started: { ...healthy().started, cluster } };
}

test('a comparison with database rows asks for MySQL if none is declared', () => {
  const item = { id: 'users', request: 'GET /version', as: 'ops', expect: 'rows' as const, sql: 'SELECT 1' };
  const { results } = rerun({ record: withoutMysql(), checks: [consistency], cluster: { consistency: [item] } });
  expect(results.get('consistency/aisbf-1/-/-/-/users')).toMatchObject({
    status: 'not-evaluated',
    data: { declare: 'mysql' },
    reason: expect.stringContaining('add mysql: { url:'),
  });
});

describe('shared-database', () => {
  const without = (allow: Cluster['allow'], more: Partial<Cluster> = {}) =>
    context({ mysql: { url: ops.token }, routes: [], allow, ...more });

  it('needs only spends, even without a route', () => {
    expect(sharedDatabase.needs(without([]))).toEqual([['spends']]);
    expect(canPass(sharedDatabase, without([]))).toBe(false);
    expect(canPass(sharedDatabase, without(['spends']))).toBe(true);
  });

  it('needs a permission if one would help', () => {
    expect(sharedDatabase.needs(context())).toEqual([['mutates'], ['spends']]);
    expect(canPass(sharedDatabase, context({ allow: [] }))).toBe(false);
  });

  it('says to declare a user if there is none, even if writes are allowed', () => {
    // With `spends`, the log row of a dashboard request would prove the database.
    const { results } = rerun({ checks: [sharedDatabase], cluster: { identities: [ops], routes: [], allow: ['mutates'] } });
    expect(results.get('shared-database/aisbf-1/-/-/-/-')).toMatchObject({ status: 'not-evaluated', data: { declare: 'identities' } });
    expect(results.get('shared-database/-/-/-/-/schema')?.status).toBe('pass');
  });
});

describe('the worst result', () => {
  const budget = notEvaluated('withheld', 'the budget is used up', [], { because: 'budget' });
  const lacking = skippedForMissingSetting('mysql', 'no MySQL is declared');

  it('is never the one that only lacks a setting, in any order', () => {
    expect(worst([lacking, budget])).toBe(budget);
    expect(worst([budget, lacking])).toBe(budget);
    expect(worst([lacking])).toBe(lacking);
  });

  it('reports the exhausted budget if a second writer only lacks the database', () => {
    const routes = healthy().started.cluster.routes.filter(({ id }) => id === 'direct-alpha' || id === 'alice-own');
    const usedUp = instead(http({ node: 'aisbf-1', path: '/api/v1/providers' }), {
      kind: 'withheld',
      because: 'budget',
      detail: 'the budget is used up',
    });
    const { results } = rerun({ record: withoutMysql(), checks: [sharedCache], cluster: { routes }, edits: [usedUp] });
    expect(results.get('shared-cache/aisbf-1/-/-/-/write')).toMatchObject({ status: 'not-evaluated', data: { because: 'budget' } });
  });
});
