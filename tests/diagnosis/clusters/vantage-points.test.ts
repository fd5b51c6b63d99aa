import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { mergeRecords } from '../../../packages/aisbf-check/src/record/merge-records.js';
import { readRecord } from '../../../packages/aisbf-check/src/record/reader.js';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { assess } from '../../../packages/aisbf-check/src/run/assess.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { type StartedTcpFaultProxy, startTcpFaultProxy } from '../../../packages/lab/src/components/net/wire.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { observedBriefly } from '../../support/observed-briefly.js';

let lab: Lab;
/** The link from the second vantage point to aisbf-2. */
let link: StartedTcpFaultProxy;
let folder: string;
beforeAll(async () => {
  lab = await startLab({ ...SMALL_LAB, nodes: 2 });
  link = await startTcpFaultProxy({
    name: 'office to aisbf-2',
    to: { host: '127.0.0.1', port: Number(new URL(lab.node('aisbf-2').url).port) },
  });
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
});
afterAll(async () => {
  await link.close();
  await lab.stop();
  await rm(folder, { recursive: true, force: true });
});

/** Runs the checks from both vantage points and merges the records. */
async function seenFromBoth(): Promise<Document> {
  const records = [];
  for (const [vantage, text] of [
    ['home', lab.clusterFile],
    ['office', lab.clusterFile.replaceAll(lab.node('aisbf-2').url, `http://127.0.0.1:${link.port}`)],
  ] as const) {
    const [cluster, record] = [join(folder, `${vantage}.yaml`), join(folder, `${vantage}.ndjson`)];
    await writeFile(cluster, observedBriefly(text));
    // Both runs use one seed, and must still not see each other's prompts or rows.
    await runAndReplay({ cluster, env: lab.env, vantage, seed: 'same', record });
    records.push(await readRecord(record));
  }
  return assess(mergeRecords(records), allChecks, { now: new Date() }).document;
}

const namesIn = ({ findings }: Document): readonly unknown[] =>
  findings.map(({ id, culprits }) => [id, ...culprits.map(({ level }) => level)]);

it('names the link if only one vantage point cannot reach a node', async () => {
  await link.refuse();
  const document = await seenFromBoth();
  await link.revert();
  expect(namesIn(document)).toEqual([['vantage-cannot-reach', 'aisbf-2', 'office']]);
  expect(document).toMatchObject({
    exitCode: 1,
    findings: [{ title: 'office cannot reach aisbf-2, which responds elsewhere', layer: 'network', attribution: 'attributed' }],
  });
});

it('names the node if it is down for both vantage points', async () => {
  const node = lab.node('aisbf-2');
  await node.kill();
  // The lab's TCP proxies must not accept connections on behalf of the killed node.
  await Promise.all([node.wires.client.refuse(), node.wires.balancer.refuse()]);
  expect(namesIn(await seenFromBoth())).toEqual([['node-unreachable', 'aisbf-2']]);
});
