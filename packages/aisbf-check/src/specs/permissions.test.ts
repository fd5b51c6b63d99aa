import { expect, it } from 'vitest';
import { admin, context } from '../../testing/checks/context.js';
import { contextWithSpec } from '../../testing/specs/simulate.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { encodePermissionSets } from '../model/permission-sets.js';
import type { Spec, SpecStep } from '../model/spec.js';
import { whyNotRun } from './permissions.js';

const specWith = (keys: string): Spec => contextWithSpec(keys).cluster.specs?.[0] ?? expect.unreachable();

const SPEC = specWith('as: alice, request: "GET /api/u/{{username}}/models"');
const [READ = expect.unreachable()] = SPEC.steps;
const WRITE: SpecStep = { ...READ, effect: 'mutates' };
const CHAT: SpecStep = { ...READ, effect: 'spends' };

/** By default, the test user alice runs the spec in staging, with all permissions. */
function reasonFor(spec: Partial<Spec>, cluster: Partial<Cluster> = {}, identity = 'alice') {
  const ctx = context({ environment: 'staging', convergence: { withinSeconds: 5, inProduction: false }, ...cluster });
  return whyNotRun(ctx, { ...SPEC, ...spec }, identity);
}

it('a skipped spec gives its reason', () => {
  expect(reasonFor({ skip: 'later' })).toMatchObject({ status: 'not-evaluated', code: 'skipped-by-spec', reason: 'skipped: later' });
});

it('a spec needs the permissions of all its steps, and of its cleanup', () => {
  expect(reasonFor({ steps: [READ, CHAT], cleanup: [WRITE] }, { allow: [] })).toMatchObject({
    code: 'withheld',
    reason: 'skipped: it needs --allow spends,mutates',
    evidence: [],
    data: { because: 'effect-not-allowed', allow: encodePermissionSets([['spends', 'mutates']]) },
  });
});

it.each(['steps', 'cleanup'])('a write under %s runs in production only if the cluster file says so', (key) => {
  const spec = { [key]: [READ, WRITE] };
  expect(reasonFor(spec)).toBeUndefined();
  expect(reasonFor(spec, { environment: 'production' })).toMatchObject({
    code: 'withheld',
    reason: expect.stringContaining('convergence.inProduction'),
    data: { because: 'in-production' },
  });
  expect(reasonFor(spec, { environment: 'production', convergence: { withinSeconds: 5, inProduction: true } })).toBeUndefined();
});

it('any user may read and chat in production', () => {
  expect(reasonFor({ steps: [READ, CHAT], mayFreezeConfig: true }, { environment: 'production' }, 'root1')).toBeUndefined();
});

it.each<[string, Partial<Cluster>]>([
  ['root1', {}],
  ['desk', {}],
  ['nobody', {}],
  ['nobody', { identities: [admin] }],
])('a step may not write as %s (%#)', (as, cluster) => {
  expect(reasonFor({ steps: [READ, { ...WRITE, as }] }, cluster)?.reason).toContain('only the dedicated test user');
});

it('the test user may write in the dashboard, while another user reads', () => {
  expect(reasonFor({ steps: [READ, { ...WRITE, as: 'alice-desk' }], mayFreezeConfig: true }, {}, 'root1')).toBeUndefined();
});

it('a consistency item freezes the configuration of a real user only if it says so', () => {
  expect(reasonFor({ itemId: 'x' }, {}, 'root1')).toMatchObject({
    code: 'withheld',
    reason: expect.stringContaining('freezes the configuration of root1'),
    data: { because: 'would-freeze-config' },
  });
  expect(reasonFor({ itemId: 'x', mayFreezeConfig: true }, {}, 'root1')).toBeUndefined();
  expect(reasonFor({ itemId: 'x' })).toBeUndefined();
});
