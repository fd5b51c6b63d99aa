import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { allChecks } from '../../../../packages/aisbf-check/src/checks/registry.js';
import type { Cluster } from '../../../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { RunRecord } from '../../../../packages/aisbf-check/src/record/events.js';
import { readRecord } from '../../../../packages/aisbf-check/src/record/reader.js';
import { assess } from '../../../../packages/aisbf-check/src/run/assess.js';

const folder = join(import.meta.dirname, '../../../../fixtures/released/87fd6f3/records');
const names = readdirSync(folder).filter((name) => name.endsWith('.ndjson.gz'));

async function storedRun(name: string): Promise<RunRecord> {
  const place = await mkdtemp(join(tmpdir(), 'aisbf-check-record-'));
  try {
    const file = join(place, 'run.ndjson');
    await writeFile(file, gunzipSync(readFileSync(join(folder, name))));
    return await readRecord(file);
  } finally {
    await rm(place, { recursive: true });
  }
}

/** Returns the document of a run with a changed cluster file. */
function judgedWith({ started, ...rest }: RunRecord, more: Partial<Cluster>) {
  const cluster = { ...started.cluster, ...more };
  return assess({ ...rest, started: { ...started, cluster } }, allChecks, { now: new Date(started.at) }).document;
}

test.each(names)('%s: passes if all its findings are waived', async (name) => {
  const run = await storedRun(name);
  const waivers = judgedWith(run, {}).findings.map(({ id, culprits }) => ({
    finding: id,
    culprits: culprits.map(({ factor, level }) => `${factor}:${level}`),
    reason: 'known',
    expires: run.started.at.slice(0, 10),
  }));
  const { exitCode, findings, inconclusive } = judgedWith(run, { waivers });
  expect({ exitCode, inconclusive }).toEqual({ exitCode: 0, inconclusive: [] });
  expect(findings.every(({ waived }) => waived !== null)).toBe(true);
});
