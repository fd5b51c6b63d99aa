import { expect, test } from 'vitest';
import { type Settings, simulate } from '../../testing/specs/simulate.js';

const get = (path: string) => `as: root1, request: "GET /api/u/{{username}}/${path}"`;

test.each([
  ...['providers', 'rotations/', 'autoselects?page=1', 'providers/health', 'files', 'usage/costs', 'audio/progress'].map(get),
  'as: root1, request: DELETE /api/u/root1/files/7, effect: read',
  `as: ops, steps: [{ request: GET /x }, { ${get('rotations')} }]`,
  `as: ops, request: GET /x, cleanup: [{ ${get('rotations')} }]`,
])('%s sends nothing', (keys) => {
  const { result, sent } = simulate(keys);
  expect(sent).toEqual([]);
  expect(result).toMatchObject({ code: 'withheld', data: { because: 'would-freeze-config' } });
  expect(result.reason).toMatch(/freezes the configuration of root1.*mayFreezeConfig: true/);
});

test.each<[string, Settings?]>([
  [`${get('rotations')}, mayFreezeConfig: true`],
  [get('rotations'), { cluster: { isLab: true } }],
  [get('rotations'), { probeRevision: 11 }],
  [get('none/models')],
  [get('cache/stats')],
  ['as: alice, request: GET /api/u/alice/rotations'],
  ['as: root1, request: GET /api/u/alice/rotations'],
  ['as: root1, chat: { model: alpha/m, prompt: hi }'],
])('%s is sent (%j)', (keys, settings = {}) => {
  expect(simulate(keys, undefined, settings).steps).toHaveLength(1);
});
