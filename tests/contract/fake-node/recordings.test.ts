import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { HostNames } from '../../../packages/fake-aisbf/src/recorder/normalise.js';
import { recordResponseTo } from '../../../packages/fake-aisbf/src/recorder/record-response.js';
import { topics } from '../../../packages/fake-aisbf/src/recorder/topics/registry.js';
import { DEFAULT_RELEASE } from '../../../packages/fake-aisbf/src/releases.js';
import { deadAddress, type RunningNode, startTestCluster, type TestCluster } from './support/cluster.js';
import { readRecordings, recordedReleases } from './support/recordings.js';

/** The fake node, configured like the recorded cluster, must respond to every recorded request as the released node did. */

let cluster: TestCluster;
let hosts: HostNames;

beforeAll(async () => {
  cluster = await startTestCluster();
  hosts = [...cluster.upstreams.map(({ address }) => address), deadAddress].map((address, index) => [
    address,
    `upstream-${index + 1}.invalid`,
  ]);
});
afterAll(() => cluster?.stop());

const recorded = recordedReleases().flatMap(({ folder, release, topics: names }) =>
  topics.filter(({ name }) => names.includes(name)).map((topic) => ({ release: folder, topic, args: ['--release', release] })),
);

test('the default release is recorded in every topic', () => {
  const names = recordedReleases().find(({ release }) => release === DEFAULT_RELEASE)?.topics;
  expect(names).toEqual(topics.map(({ name }) => name).sort());
});

describe.each(recorded)('$release $topic.name: $topic.about', ({ release, topic, args }) => {
  const recordings = readRecordings(release, topic.name);
  let node: RunningNode;

  // Rows build on each other, so each topic has a node that has just been started, as it had when it was recorded.
  beforeAll(async () => {
    await cluster.reset();
    node = await cluster.startNode({ args, authEnabled: topic.needs !== 'auth.enabled false' });
  });
  afterAll(() => node?.stop());

  test('every row is recorded', () => {
    expect(recordings.map(({ id, request }) => ({ id, ...request }))).toEqual(topic.rows);
  });

  test.each(recordings.map((recording) => ({ id: recording.id, recording })))('$id', async ({ recording }) => {
    const { id, request, response } = recording;
    const { body, text, ...rest } = request;
    const row = { id, ...rest, ...(body === undefined ? {} : { body }), ...(text === undefined ? {} : { text }) };
    expect(await recordResponseTo(node.url, row, hosts)).toEqual(response);
  });
});
