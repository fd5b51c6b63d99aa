import { expect, test } from 'vitest';
import type { GetResult, HttpGet } from './discovery/http-get.js';
import type { DiscoveredNode } from './discovery/observations.js';
import { sampleBalancer } from './discovery/public-endpoints.js';
import { isFullyMatched, proposeUpstream } from './propose-upstream.js';

const got = (status: number, headers: Readonly<Record<string, string>>): GetResult => ({
  ok: true,
  headers,
  answer: { status, contentType: 'text/html', body: '' },
});

/** A round-robin balancer. It appends each requested path to `sent`. */
function balancerOf(turns: readonly ((path: string) => GetResult)[], sent: string[]): HttpGet {
  let turn = 0;
  return async (to, path) => {
    sent.push(`${to.kind} ${path}`);
    const next = turns[turn++ % turns.length];
    return next === undefined ? { ok: false, why: 'no turn' } : next(path);
  };
}

const NODES: readonly DiscoveredNode[] = ['a', 'b'].map((name) => ({
  url: `http://${name}.lan:1`,
  headers: {},
  addresses: [],
  providers: [],
  rotations: [],
  autoselects: [],
  ownAddress: `10.0.0.${name === 'a' ? 1 : 2}:1`,
}));

test('a node that is down behind the balancer does not hide its header', async () => {
  const a = () => got(303, { 'x-up': 'one', location: 'http://10.0.0.1:1/dashboard/login' });
  const b = () => got(303, { 'x-up': 'two', location: 'http://10.0.0.2:1/dashboard/login' });
  const dead = () => got(502, { server: 'edge' });
  const silent = (): GetResult => ({ ok: false, why: 'no response in time' });
  const sights = await sampleBalancer(balancerOf([silent, dead, a, b], []), NODES.length);
  expect(new Set(sights.map(({ problem }) => problem))).toEqual(new Set(['no response in time', 'HTTP 502', undefined]));
  const [best] = proposeUpstream(NODES, sights);
  expect(best?.header).toBe('x-up');
  expect(best && isFullyMatched(best)).toBe(true);
  expect(best?.nodeOf.get('two')).toBe('http://b.lan:1');
});

test('requests the public page if the balancer blocks the dashboard', async () => {
  const sent: string[] = [];
  const closed = (path: string) => got(path === '/' ? 200 : 403, { 'x-up': 'one' });
  const sights = await sampleBalancer(balancerOf([closed], sent), NODES.length);
  expect(sent.filter((line) => line.endsWith('/dashboard')).length).toBe(5);
  expect(sent.filter((line) => line === 'balancer /').length).toBe(sights.length);
  expect(sights.length).toBeGreaterThanOrEqual(11);
});

test('sends no second batch to a balancer that does not respond', async () => {
  const sent: string[] = [];
  const sights = await sampleBalancer(balancerOf([() => ({ ok: false, why: 'connection refused' })], sent), NODES.length);
  expect(sent).toHaveLength(5);
  expect(sights.every(({ problem }) => problem === 'connection refused')).toBe(true);
});
