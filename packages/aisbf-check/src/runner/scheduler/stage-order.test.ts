import { expect, test } from 'vitest';
import { context } from '../../../testing/checks/context.js';
import { stageOf } from '../../checks/catalogue.js';
import { afterAll, observe, observeAll } from '../../engine/judging.js';
import { bracketRequest } from '../../engine/probes/bracket.js';
import { asNobody, getRequest, toNode } from '../../engine/probes/http.js';
import { redisRequest } from '../../engine/probes/redis.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import { StageOrder } from './stage-order.js';

const ctx = context();
const read = (path: string): HttpRequest => getRequest(ctx, { to: toNode('n1'), bearer: asNobody, path });
const chat = (path: string): HttpRequest => ({ ...read(path), effect: 'spends', chat: { kind: 'direct', providers: [] } });
const [spec, proof, audit, sample] = [chat('/spec'), chat('/proof'), read('/audit'), read('/sample')];

function orderOf(probeByCheck: Readonly<Record<string, ProbeRequest>>): StageOrder {
  const order = new StageOrder(ctx.cluster, stageOf);
  for (const [check, probe] of Object.entries(probeByCheck)) order.track({ check }, observe(probe)).next();
  return order;
}

test('specs go first, then the stages, then what may get this client banned, then the window', () => {
  const rejected: HttpRequest = { ...read('/rejected'), afterChats: true };
  const poll = read('/poll');
  const order = orderOf({ identities: rejected, 'balancer-parity': sample, 'auth-matrix': audit, 'shared-cache': proof, specs: spec });
  function* watch() {
    yield* afterAll();
    yield* observe(poll);
  }
  const watcher = order.track({ check: 'node-health', part: 'steady' }, watch());
  watcher.next();
  watcher.next({ get: () => undefined, all: () => [] });
  const sequence = [spec, proof, audit, sample, rejected, poll];
  for (const [index, probe] of sequence.entries()) {
    expect(order.due(sequence.slice(index).toReversed(), [])).toEqual([probe]);
    expect(order.due(sequence.slice(index + 1), [probe])).toEqual([]);
  }
});

test('a shared probe, the bracket around it and the baseline of a store start with the specs', () => {
  const bracket = bracketRequest({ title: 'proof', effect: 'spends', stimuli: [spec], after: [] });
  const baseline = redisRequest({ name: 'watch' });
  const order = orderOf({ specs: spec, isolation: spec, 'shared-cache': bracket, 'redis-health': baseline, 'auth-matrix': audit });
  expect(order.due([audit, baseline, bracket, spec], [])).toEqual([baseline, bracket, spec]);
});

test('the listings of other checks wait for the specs', () => {
  const listing = read('/api/models');
  const order = orderOf({ 'node-models': listing, specs: spec });
  expect(order.due([listing, spec], [])).toEqual([spec]);
  expect([...order.specProbes]).toEqual([spec.key]);
});

test('a list that several test cases share is read once for each stage', () => {
  let reads = 0;
  const shared = Object.defineProperty([audit], 0, {
    get() {
      reads++;
      return audit;
    },
  });
  const order = orderOf({ 'shared-cache': proof });
  for (const check of ['auth-matrix', 'auth-matrix', 'specs', 'specs']) order.track({ check }, observeAll(shared)).next();
  expect(reads).toBe(2);
  expect(order.due([proof, audit], [])).toEqual([audit]);
});
