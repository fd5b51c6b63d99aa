import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Replay } from '../../packages/lab/src/components/replay/replay.js';
import { replayFault } from '../../packages/lab/src/faults/replay-fault.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { send } from '../../packages/lab/src/support/send.js';
import { applicationGets, DISK_FULL, fillDisk, reproducedLab } from '../support/application-oracle.js';

let lab: Lab;

beforeAll(async () => {
  lab = await startLab({ nodes: 3, engine: 'native' });
});
afterEach(() => lab.reset());
afterAll(() => lab?.stop());

test("an application gets a node's failure as often as before, also behind a fault's proxy and after a restart", async () => {
  await using _disk = await fillDisk(lab, 'aisbf-2');
  const recorded = await applicationGets(lab);
  expect(recorded).toEqual(['200', '200', `507 ${DISK_FULL}`]);

  await using reproduced = await reproducedLab(lab, 'native', '--quick');
  expect(await applicationGets(reproduced)).toEqual(recorded);
  const fault = await reproduced.inject('node-limits-request-size', { on: 'aisbf-2' });
  expect(await applicationGets(reproduced)).toEqual(recorded);
  await fault.revert();
  await reproduced.node('aisbf-2').restart();
  expect(await applicationGets(reproduced)).toEqual(recorded);
});

test.each([
  ['meets the turns of the nodes', { isAtOrigin: true }, [200, 200, 503]],
  ['passes them by in a replay of an earlier version', {}, [200, 200, 200]],
] as const)('the balancer %s', async (_title, marker, expected) => {
  const kind = { node: 'aisbf-2', method: 'GET', path: '/', token: false };
  const replay: Replay = { ...marker, responses: [{ status: 503 }], requests: [{ kind, turns: [0, null] }] };
  await lab.inject(replayFault(replay));
  const statuses: number[] = [];
  for (const _node of lab.nodes) statuses.push((await send(`${lab.balancer.url}/`)).status);
  expect(statuses.toSorted()).toEqual(expected);
  // The balancer's requests have taken no turn of a direct request.
  expect((await send(`${lab.node('aisbf-2').url}/`)).status).toBe(503);
});
