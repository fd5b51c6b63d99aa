import { expect, test } from 'vitest';
import { chat, get, node } from '../../../testing/runner/requests.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { Constraints } from './constraints.js';
import { lowestPhase } from './phase.js';

const read = (place: string, path = '/') => get(node(place), path);
const insert: ProbeRequest = { kind: 'sql', key: 'insert', effect: 'mutates', factors: {}, account: 'write', sql: 'INSERT', params: [] };
const [direct, rotation] = [chat(node('a'), 'direct', ['alpha']), chat(node('a'), 'rotation', ['alpha'])];
const nobody: readonly ProbeRequest[] = [];

/** Returns what may start while other probes are pending, in a run whose cheap probes are done. */
function startable(wanted: readonly ProbeRequest[], awaited: readonly ProbeRequest[], blockedTargets: ReadonlySet<string> = new Set()) {
  const constraints = new Constraints();
  constraints.startable([], { isIdle: true, awaited: [], blockedTargets: new Set() });
  return constraints.startable(wanted, { isIdle: false, awaited, blockedTargets });
}

test('the earliest phase starts beside overdue requests', () => {
  expect(startable([direct, read('a')], nobody)).toEqual([read('a')]);
  expect(startable([direct, rotation], nobody)).toEqual([direct]);
});

test('nothing is sent to a blocked target', () => {
  expect(startable([read('a'), read('b')], nobody, new Set(['a']))).toEqual([read('b')]);
  expect(startable([direct], nobody, new Set(['a']))).toEqual([]);
});

test('a rotation waits for direct chats that are held back', () => {
  const elsewhere = chat(node('b'), 'rotation', ['alpha']);
  expect(startable([direct, elsewhere], nobody, new Set(['a']))).toEqual([]);
  expect(startable([elsewhere], nobody, new Set(['a']))).toEqual([elsewhere]);
});

test('a write waits until nothing is pending, and nothing starts beside it', () => {
  expect(startable([insert], nobody)).toEqual([]);
  expect(startable([insert, direct], nobody)).toEqual([direct]);
  expect(startable([read('a')], [insert])).toEqual([]);
});

test('chats join other chats, whatever kind they are, and reads join everything', () => {
  expect(startable([read('b'), rotation], [direct])).toEqual([read('b'), rotation]);
  expect(startable([read('b'), rotation], [read('a')])).toEqual([read('b')]);
});

test('chats that are to be sent at once wait for all others, and are then sent together', () => {
  const atOnce = ['a', 'b'].map((place) => {
    const request = chat(node(place), 'direct', ['alpha']);
    return { ...request, chat: { kind: 'direct' as const, providers: ['alpha'], atOnce: true as const } };
  });
  expect(startable([...atOnce, rotation], [direct])).toEqual([rotation]);
  expect(startable(atOnce, [direct])).toEqual([]);
  expect(lowestPhase([...atOnce, rotation])).toEqual([rotation]);
  expect(lowestPhase(atOnce)).toEqual(atOnce);
});

test('no chat starts while a write is waiting', () => {
  expect(startable([read('b'), insert, rotation], [direct])).toEqual([read('b')]);
});

test('a request that is pending as a part of another probe does not start', () => {
  const bracket: ProbeRequest = {
    ...insert,
    kind: 'bracket',
    key: 'row',
    effect: 'spends',
    setup: [],
    before: [],
    stimuli: [direct],
    after: [],
    teardown: [],
  };
  expect(startable([direct], [bracket])).toEqual([]);
  expect(startable([bracket], [direct])).toEqual([]);
});

test('paced probes wait for chats that are wanted or under way, but not for paced ones', () => {
  const paced = get(node('b'), '/', { pauseMs: 250 });
  const control = { ...direct, pauseMs: 200 };
  expect(startable([paced, read('a'), direct], [rotation])).toEqual([read('a'), direct]);
  expect(startable([paced, direct], nobody)).toEqual([direct]);
  expect(startable([paced], [direct])).toEqual([]);
  expect(startable([paced, control], [{ ...control, key: 'another control' }])).toEqual([paced, control]);
});

test('costly probes wait until small reads and direct chats have ended, and only once', () => {
  const constraints = new Constraints();
  const start = (wanted: readonly ProbeRequest[], awaited: readonly ProbeRequest[]) =>
    constraints.startable(wanted, { isIdle: awaited.length === 0, awaited, blockedTargets: new Set() });
  const pendingChat = chat(node('b'), 'direct', ['beta']);
  const large = { ...read('a', '/large'), bodyBytes: 2_000_000 };
  const costly = [large, chat({ kind: 'balancer' }, 'direct', ['alpha']), rotation];
  expect(start([...costly, read('a'), direct], [pendingChat])).toEqual([read('a'), direct]);
  expect(start(costly, [pendingChat])).toEqual([]);
  expect(start(costly, [])).toEqual([large]);
  expect(start([...costly, read('a')], [pendingChat])).toEqual([...costly, read('a')]);
});
