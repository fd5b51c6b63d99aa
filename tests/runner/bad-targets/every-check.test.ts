import { beforeAll, describe, test } from 'vitest';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { expectNoPassAnywhere, expectNoPassOfChats } from './demand.js';
import { clusterOf } from './run-against.js';
import { badTargets } from './targets.js';

/** One target stands for each way to fail: a wrong body, no response, a broken body, and a body without an end. tests/sweeps has all. */
const CASES = badTargets.filter(({ name }) => ['HTML with 200', 'reset', 'chunked truncated', 'endless body'].includes(name));

let cluster: Cluster;

beforeAll(async () => {
  const lab = await startLab({ nodes: 2, engine: 'native' });
  cluster = await clusterOf(lab);
  return () => lab.stop();
});

describe.each(CASES)('no check passes on $name', (target) => {
  test('from every node, balancer and neighbour', () => expectNoPassAnywhere(cluster, target));
  test('from chats alone', () => expectNoPassOfChats(cluster, target));
});
