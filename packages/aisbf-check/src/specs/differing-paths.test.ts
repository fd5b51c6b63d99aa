import { expect, it } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { simulate } from '../../testing/specs/simulate.js';

const TIME = 1_790_000_000;
const models = (created: number, ids = ['a', 'b'], owner = 'us') => ({ data: ids.map((id) => ({ id, created, owner })) });

/** Returns the result on n1. Without a third body, n2 and n3 agree. */
function resultOf([n1, n2, n3 = n2]: readonly unknown[], expectation = 'sameOnAllNodes: true') {
  const bodies: Record<string, unknown> = { n1, n2, n3 };
  return simulate(`request: GET /x, expect: { ${expectation} }`, (_, node) => answered(200, bodies[node])).result;
}

const adviceIn = (reason: string): string => reason.split(', write ')[1] ?? expect.unreachable(reason);

it.each<[string, unknown[], string?]>([
  [`~ data[].created: ${TIME} -> ${TIME + 1};`, [models(TIME + 1), models(TIME)]],
  [`~ [].created: ${TIME} -> ${TIME + 1};`, [models(TIME + 1), models(TIME)], 'sameOnAllNodes: data'],
  [`~ data[].created: ${TIME} -> ${TIME + 1} (n1 -> n2); if`, [models(TIME), models(TIME + 1), models(TIME + 2)]],
  ['~ data[].owner: "us" -> "them"; ~ data[].created', [models(TIME + 1, ['a', 'b'], 'them'), models(TIME)]],
  ['~ a: 1 -> 2 (n1 -> n2); ~ b: false -> true (n1 -> n3)', [1, 2, 3].map((a) => ({ a, b: a === 3 }))],
  ['~ meta."request-id": "y" -> "x"', ['x', 'y'].map((id) => ({ meta: { 'request-id': id, v: 1 } }))],
  ['~ a[].b[].c.d: 2 -> 1', [1, 2].map((d) => ({ a: [{ b: [{ c: { d } }] }] }))],
  ['~ a[].meta.d: 2 -> 1', [1, 2].map((d) => ({ a: [{ meta: { d } }, { other: 1 }] }))],
  ['+ debug: true', [{ v: 1, debug: true }, { v: 1 }]],
])('a failure says %s, and the spec passes with its advice', (text, bodies, expectation) => {
  const { reason } = resultOf(bodies, expectation);
  expect(reason).toContain(`got ${text}`);
  const mended = resultOf(bodies, adviceIn(reason));
  expect([mended.status, mended.data['warnings']]).toEqual(['pass', undefined]);
});

it('the advice keeps the other fields in the comparison', () => {
  const advice = adviceIn(resultOf([models(TIME + 1), models(TIME)]).reason);
  expect(resultOf([models(TIME, ['a', 'b'], 'them'), models(TIME)], advice).status).toBe('fail');
});

it.each([
  [['a'], '- data[].id: "b"'],
  [['b', 'a'], '~ data[].id: same values, other order or number'],
])('the items %j are named by their ids, without advice to ignore them', (ids, text) => {
  expect(resultOf([models(TIME + 1, ids), models(TIME)]).data['received']).toBe(text);
});

it.each([
  ['created', TIME, TIME - 9_000_000, true],
  ['now', TIME * 1000, TIME * 1000 + 7, true],
  ['seen', [TIME + 0.5], [TIME], true],
  ['when', '2026-05-05T12:00:00Z', '2026-05-05T12:00:01Z', true],
  ['date', 'Tue, 05 May 2026 12:00:00 GMT', 'Tue, 05 May 2026 12:00:01 GMT', true],
  ['uptime_seconds', 7, 9000, true],
  ['max_bytes', 2 ** 30, 2 ** 31, undefined],
  ['api_version', '2024-10-21', '2025-01-01', undefined],
  ['cooldown_time', 30, 300, undefined],
  ['disabled_at', null, TIME, undefined],
])('%s with %j and %j counts as a timestamp: %s', (key, first, second, expected) => {
  expect(resultOf([{ [key]: first }, { [key]: second }]).data['differsOnlyInTime']).toBe(expected);
});

it('a timestamp does not hide the difference of a later expression', () => {
  const bodies = [1, 2].map((v) => ({ created: TIME + v, v }));
  expect(resultOf(bodies, 'sameOnAllNodes: [created, v]').reason).toMatch(/^expected v /);
});
