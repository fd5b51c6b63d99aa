import { omit } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun, named } from '../../testing/stored/diagnosed.js';
import { http, patched } from '../../testing/stored/edits.js';
import { failing } from '../../testing/stored/given-results.js';
import { healthy, stored } from '../../testing/stored/records.js';
import { unnamed } from '../../testing/stored/upstream-names.js';
import { withResults } from '../../testing/stored/with-results.js';
import type { RunView } from '../judge/run-view.js';
import { coverageOf } from '../report/coverage.js';
import { diagnose } from './diagnose.js';
import { unreportedFailures } from './facts/failed-probes.js';

const findingsIn = (view: RunView) => diagnose(view, new Date(view.record.started.at));
const healthyView = (): RunView => diagnosed(healthy()).view;

it('a correlation names Redis only if the cluster file declares it', () => {
  const view = withResults(healthyView(), [failing({ check: 'shared-cache', part: 'write' }, 'key-absent')]);
  const withoutRedis = { ...view, ctx: { ...view.ctx, cluster: omit(view.ctx.cluster, ['redis']) } };
  expect(named(findingsIn(view)).join()).toContain('redis');
  expect(JSON.stringify(findingsIn(withoutRedis).map(({ title, culprits, rivals }) => [title, culprits, rivals]))).not.toContain('redis');
});

it('an extra upstream is found without a header that names it', () => {
  const { findings } = diagnosedRerun({ record: stored('x01-staging-is-an-upstream@gate'), edits: [unnamed] });
  expect(findings.map(({ title }) => title)).toEqual(['The balancer sends some requests to an undeclared upstream']);
});

describe('the redirect of a failed request', () => {
  const firstCheckFor = (location: string): string | undefined =>
    diagnosedRerun({
      record: stored('x07-sign-on-covers-user-paths@gate'),
      edits: [patched(http({ balancer: true, chat: true }), () => ({ headers: { location } }))],
    }).findings[0]?.firstCheck;

  it('is a move of the API if it keeps the path', () => {
    expect(firstCheckFor('https://ai.example.com/api/u/admin/chat/completions')).toContain('Set `entry.url` to https://ai.example.com,');
  });

  it('is no move if it leads to the root of a sign-on host', () => {
    expect(firstCheckFor('https://auth.example.com/?rd=/api/u/admin/chat/completions')).toMatch(
      /^Open https:\/\/auth.example.com\/\. .*exempt/,
    );
  });
});

it('a title holds the whole name of a spec, and its failing node', () => {
  const name = 'the search of the shop finds running shoes in every size';
  const record = JSON.parse(JSON.stringify(stored('member-misspelt-on-one-node@spec')).replaceAll('the ticket', name));
  expect(diagnosedRerun({ record, checks: checksNamed('specs') }).findings.map(({ title }) => title)).toEqual([
    `Spec "${name}" fails on aisbf-2 without a call to a provider`,
  ]);
});

it('a rotation without a working member is no rate limit', () => {
  const [finding] = diagnosed(stored('member-misspelt-on-one-node@gate')).findings;
  expect(finding?.id).toBe('node-config-differs');
  expect(finding?.pattern).not.toBe('by-rate');
});

it('a sign-on before the root page does not hide the listings', () => {
  const areas = coverageOf(diagnosed(stored('x08-sign-on-exempts-api')).view, []).notCovered.map(({ area }) => area);
  expect(areas).toContain('GET / through the balancer');
  expect(areas).not.toContain('responses to the wrong client');
});

it('denied optional reads are no remark', () => {
  const { view, ...diagnosis } = diagnosed(stored('spare-without-key'));
  const denied = view.record.observations.filter(({ outcome }) => outcome.kind === 'unanswered' && outcome.class === 'store-denied');
  expect(denied).toHaveLength(2);
  expect(unreportedFailures(view, diagnosis)).toEqual([]);
});
