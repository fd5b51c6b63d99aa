// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so

import { describe, expect, it, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { baseCluster, context, ops } from '../../../testing/checks/context.js';
import { http, instead } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';
import { rerun } from '../../../testing/stored/rerun.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { parseCluster } from '../../cluster-file/load.js';
import { canPass } from '../../diagnose/policy/exit-code.js';
import type { RunRecord } from '../../record/events.js';
import { consistency } from '../consistency/check.js';
import { allChecks, checkById } from '../registry.js';
import { sharedCache } from '../shared-cache/check.js';
import { sharedDatabase } from '../shared-database/check.js';
import { DECLARATIONS } from './declare.js';
import { notEvaluated, undeclared, worst } from './results.js';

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

/** Nodes, and nobody who asks them anything. */
const bare: Cluster = (() => {
  const { entry: _1, dashboards: _2, mysql: _3, redis: _4, rateLimit: _5, ...rest } = baseCluster;
  return { ...rest, identities: [], neighbours: [], routes: [] };
})();

describe('a check without its subject', () => {
  const ctx = { ...context(), cluster: bare };
  /** Nothing to write helps where every address is plain http. */
  const missing = allChecks.filter((check) => check.id !== 'tls' && check.notApplicable(ctx) !== undefined);

  it('is found by a file of nodes alone', () => {
    expect(missing.map(({ id }) => id)).toEqual(
      expect.arrayContaining(['latency', 'cost', 'consistency', 'same-user-config', 'streaming', 'isolation', 'shared-database']),
    );
  });

  it.each(missing.map(({ id }) => id))('%s names the line to write', (id) => {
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

/** The healthy lab, of which the cluster file does not name the database. */
function withoutMysql(): RunRecord {
  const { mysql: _, ...cluster } = healthy().started.cluster;
  return { ...healthy(), started: { ...healthy().started, cluster } };
}

test('what is compared with rows names MySQL where none is declared', () => {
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

  it('requires what can be judged where nothing declared proves more than reading: its schema', () => {
    expect(sharedDatabase.needs(without([]))).toEqual([[]]);
    expect(canPass(sharedDatabase, without([]))).toBe(true);
  });

  it('needs an allowance where one would help', () => {
    expect(sharedDatabase.needs(context())).toEqual([['mutates'], ['spends']]);
    expect(canPass(sharedDatabase, context({ allow: [] }))).toBe(false);
  });

  it('without any user names one to declare, also where rows may be written', () => {
    const { results } = rerun({ checks: [sharedDatabase], cluster: { identities: [ops], routes: [] } });
    expect(results.get('shared-database/aisbf-1/-/-/-/-')).toMatchObject({ status: 'not-evaluated', data: { declare: 'identities' } });
    expect(results.get('shared-database/-/-/-/-/schema')?.status).toBe('pass');
  });
});

describe('the worst of verdicts', () => {
  const budget = notEvaluated('withheld', 'the budget is used up', [], { because: 'budget' });
  const lacking = undeclared('mysql', 'no MySQL is declared');

  it('is not the one that only lacks a declaration, whatever the order', () => {
    expect(worst([lacking, budget])).toBe(budget);
    expect(worst([budget, lacking])).toBe(budget);
    expect(worst([lacking])).toBe(lacking);
  });

  it('so a budget is told where a second writer only lacks the database', () => {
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
