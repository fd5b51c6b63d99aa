import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { get, node } from '../../../testing/probe/requests.js';
import { CommonDelay } from './common-delay.js';

it.each([
  ['/api/models', [6000, 7000], 24_000],
  ['/api/models', [30_000], 49_000],
  ['/', [2000, 3000], 8000],
  ['/', [6000, 10], 0],
  ['/', [6000], 0],
])('after GET %s took %j ms on the nodes, a read gets %i ms more', (path, durationsMs, moreMs) => {
  const delay = new CommonDelay();
  for (const [nth, ms] of durationsMs.entries())
    delay.record(get(node(`n${nth}`), path, { bearer: { kind: 'none' } }), answered(200, {}), ms);
  expect(delay.extensionMs(11_000, 11_000)).toBe(moreMs);
});
