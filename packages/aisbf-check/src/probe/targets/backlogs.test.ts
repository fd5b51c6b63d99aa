import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { Backlogs } from './backlogs.js';

it.each([
  ['until the node is quick again', 5, 3000, [600, 5, 600, 5, 5, 5], 1215],
  ['at most as long as the node was blocked', 5, 3000, [1500, 1500, 1500], 3000],
  ['not after a quick chat', 5, 500, [600], 0],
  ['not for a node that is never quick', 3000, 3000, [3000], 0],
])('the next chat waits %s', async (_, readMs, chatMs, pollsMs, waitedMs) => {
  let nowMs = 0;
  const responds = async (): Promise<boolean> => {
    nowMs += pollsMs.shift() ?? 0;
    return true;
  };
  const backlogs = new Backlogs(
    () => ['n1'],
    responds,
    () => nowMs,
  );
  const request = chat(node('n1'), 'direct', ['alpha']);
  backlogs.record(get(node('n1'), '/'), answered(200, {}), readMs);
  backlogs.record(request, answered(200, {}), chatMs);
  await backlogs.waitFor(request);
  expect(nowMs).toBe(waitedMs);
});
