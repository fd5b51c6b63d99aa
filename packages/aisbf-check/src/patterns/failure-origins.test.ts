import { expect, it } from 'vitest';
import { context } from '../../testing/checks/context.js';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { asIdentity, asNobody, getRequest, toNode } from '../engine/probes/http.js';
import { redisRequest } from '../engine/probes/redis.js';
import { sqlRequest } from '../engine/probes/sql.js';
import type { Observation, Outcome } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { failureOriginsIn } from './failure-origins.js';
import { failurePatternOf } from './failure-pattern.js';
import { groupRequestsBySite } from './series.js';

const ctx = context();

/** One request over each path, while these components and links are down. */
function round(nth: number, down: readonly string[]): readonly (readonly [ProbeRequest, Outcome])[] {
  const over = (sites: readonly string[], failure: Outcome, otherwise: Outcome) =>
    sites.some((site) => down.includes(site)) ? failure : otherwise;
  const [lost, gone, ok] = [unanswered('reset'), unanswered('store-refused'), answered(200, { message: 'AISBF' })];
  return [
    ...['n1', 'n2', 'n3'].flatMap((node) => {
      const named = { servedBy: { raw: node, node } };
      const lookUp = over(['mysql', `${node} mysql`], answered(500, { detail: 'Internal Server Error' }), ok);
      const balanced = over([node, `balancer ${node}`], answered(502, '<h1>Bad Gateway</h1>', named), answered(200, {}, named));
      return [
        [getRequest(ctx, { to: toNode(node), bearer: asIdentity('alice'), path: '/api/u/alice/models', nth }), over([node], lost, lookUp)],
        [getRequest(ctx, { to: { kind: 'balancer' }, bearer: asNobody, path: '/', nth: node + nth }), over(['balancer'], lost, balanced)],
      ] as const;
    }),
    [sqlRequest({ title: 'one', sql: 'SELECT 1', nth }), over(['mysql'], gone, { kind: 'answered', answer: { kind: 'sql', rows: [] } })],
    [redisRequest({ name: 'time' }, nth), over(['redis'], gone, { kind: 'answered', answer: { kind: 'redis' } })],
  ];
}

function found(down: readonly string[], isDown: (nth: number) => boolean): readonly string[] {
  const sent = Array.from({ length: 30 }, (_, nth) => round(nth, isDown(nth) ? down : [])).flat();
  const run = sent.map(
    ([question, outcome], at): Observation => ({ question, outcome, attempt: 1, round: 1, at: '', atMs: 10 * at, durationMs: 5 }),
  );
  return failureOriginsIn(groupRequestsBySite(run, ctx.cluster)).map(
    ({ site, samples }) => `${site.map(({ id }) => id).join(' ')}: ${failurePatternOf(samples)?.pattern}`,
  );
}

it.each(['n2', 'balancer', 'mysql', 'redis', 'balancer n2', 'n2 mysql'])('the same patterns are found at %s, and only there', (site) => {
  expect(found([site], (nth) => nth > 10 && nth < 20)).toEqual([`${site}: outages`]);
  expect(found([site], (nth) => nth > 10)).toEqual([`${site}: stopped`]);
});

it('finds no source for only two failures, or if another node fails as often', () => {
  expect(found(['n2'], (nth) => nth < 2)).toEqual([]);
  expect(found(['n1', 'n2'], (nth) => nth > 10)).toEqual([]);
});

it.each([
  [{ tokens: 9 }, ['n1']],
  [{ tokens: 9, wasStreaming: true }, []],
] as const)('a response that timed out with %j is a failure of %j', (partial, sites) => {
  const question = getRequest(ctx, { to: toNode('n1'), bearer: asNobody, path: '/' });
  const outcome: Outcome = { kind: 'unanswered', class: 'body-timeout', message: '', partial };
  const series = groupRequestsBySite([{ question, outcome, attempt: 1, round: 1, at: '', atMs: 0, durationMs: 5 }], ctx.cluster);
  expect(series.filter(({ samples }) => samples.some(({ failed }) => failed)).map(({ site }) => site[0].id)).toEqual(sites);
});
