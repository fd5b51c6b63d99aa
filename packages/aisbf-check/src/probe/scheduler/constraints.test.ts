import { expect, test } from 'vitest';
import { chat, get, node } from '../../../testing/probe/requests.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { lowestPhase } from './collect-probes.js';
import { chatsFirst, startable } from './constraints.js';

const read = (place: string, path = '/') => get(node(place), path);
const insert: ProbeRequest = { kind: 'sql', key: 'insert', effect: 'mutates', factors: {}, account: 'write', sql: 'INSERT', params: [] };
const [direct, rotation] = [chat(node('a'), 'direct', ['alpha']), chat(node('a'), 'rotation', ['alpha'])];
const nobody: readonly ProbeRequest[] = [];

test('beside overdue requests the next phase goes on', () => {
  expect(startable([direct, read('a')], nobody, new Set())).toEqual([read('a')]);
  expect(startable([direct, rotation], nobody, new Set())).toEqual([direct]);
});

test('nothing is sent to a place of which is not known whether it responds', () => {
  expect(startable([read('a'), read('b')], nobody, new Set(['a']))).toEqual([read('b')]);
  expect(startable([direct], nobody, new Set(['a']))).toEqual([]);
});

test('a rotation waits for direct chats that are held back', () => {
  const elsewhere = chat(node('b'), 'rotation', ['alpha']);
  expect(startable([direct, elsewhere], nobody, new Set(['a']))).toEqual([]);
  expect(startable([elsewhere], nobody, new Set(['a']))).toEqual([elsewhere]);
});

test('what changes something waits until nothing is under way, and keeps others waiting', () => {
  expect(startable([insert], nobody, new Set())).toEqual([]);
  expect(startable([insert, direct], nobody, new Set())).toEqual([direct]);
  expect(startable([read('a')], [insert], new Set())).toEqual([]);
});

test('chats join other chats, whatever kind they are, and reads join everything', () => {
  expect(startable([read('b'), rotation], [direct], new Set())).toEqual([read('b'), rotation]);
  expect(startable([read('b'), rotation], [read('a')], new Set())).toEqual([read('b')]);
});

test('chats that are to be sent at once wait for all others, and are then sent together', () => {
  const atOnce = ['a', 'b'].map((place) => {
    const request = chat(node(place), 'direct', ['alpha']);
    return { ...request, chat: { kind: 'direct' as const, providers: ['alpha'], atOnce: true as const } };
  });
  expect(startable([...atOnce, rotation], [direct], new Set())).toEqual([rotation]);
  expect(startable(atOnce, [direct], new Set())).toEqual([]);
  expect(lowestPhase([...atOnce, rotation])).toEqual([rotation]);
  expect(lowestPhase(atOnce)).toEqual(atOnce);
});

test('chats do not keep waiting what changes something', () => {
  expect(startable([read('b'), insert, rotation], [direct], new Set())).toEqual([read('b')]);
});

test('a request that is under way within another is not sent beside it', () => {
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
  expect(startable([direct], [bracket], new Set())).toEqual([]);
  expect(startable([bracket], [direct], new Set())).toEqual([]);
});

test('paced probes wait for chats that are wanted or under way, but not for paced ones', () => {
  const paced = get(node('b'), '/', { pauseMs: 250 });
  const control = { ...direct, pauseMs: 200 };
  expect(chatsFirst([paced, read('a'), direct], nobody)).toEqual([read('a'), direct]);
  expect(chatsFirst([paced], [direct])).toEqual([]);
  expect(chatsFirst([paced, control], [control])).toEqual([paced, control]);
});
