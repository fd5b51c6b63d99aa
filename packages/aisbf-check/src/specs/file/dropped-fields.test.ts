import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SPEC_CLUSTER_ENV, SPEC_CLUSTER_TEXT } from '../../../testing/specs/spec-cluster.js';
import { loadCluster } from '../../cluster-file/load.js';
import type { Problem } from '../../cluster-file/problem.js';

const REQUEST = { model: 'a/b', messages: [{ role: 'user', content: 'Hi' }], seed: 1, user: 'ada', stream_options: {} };

/** Loads one spec file for each item, whose keys stand beside `file`. The specs are named `s0`, `s1` and so on. */
async function load(...keysBesideFile: readonly string[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'aisbf-check-dropped-'));
  const write = (name: string, text: string): void => writeFileSync(join(folder.path, name), text);
  write('r.json', JSON.stringify(REQUEST));
  write('aisbf-check.yaml', SPEC_CLUSTER_TEXT.replace('specs: [.]', "specs: ['s*.yaml']"));
  for (const [index, keys] of keysBesideFile.entries())
    write(`s${index}.yaml`, `- { name: s${index}, as: ops, chat: { file: r.json, ${keys} } }`);
  const problems: Problem[] = [];
  const { specs = [] } = await loadCluster(join(folder.path, 'aisbf-check.yaml'), SPEC_CLUSTER_ENV, undefined, (one) => problems.push(one));
  return { problems, findings: specs.flatMap(({ warnings = [] }) => warnings) };
}

test('one note names the dropped fields of all specs', async () => {
  const message = 'released nodes do not pass seed, user on to providers (in "s0", "s2"); to accept that, write seed: null beside file';
  expect(await load('', 'seed: null, user: null', 'seed: null')).toMatchObject({
    problems: [{ message, needsNoRepair: true }],
    findings: [],
  });
});

test('null silences the note, and stream_options gets none', async () => {
  expect(await load('seed: null, user: null')).toEqual({ problems: [], findings: [] });
});

test('a dropped field that is set beside file gets a warning', async () => {
  const { findings } = await load('seed: 2, user: null');
  expect(findings).toMatchObject([{ message: expect.stringContaining('under "seed", released nodes drop this field') }]);
});
