/** The entry point that `npm run bench -- scale` bundles. It builds run records of large clusters without sending a request. */

import { readFileSync } from 'node:fs';
import { once } from 'es-toolkit';
import { unpack } from '../../../../tools/corpus/pack.js';
import type { RunRecord } from '../../src/record/events.js';
import { recordOf } from '../../src/record/reader.js';
import { type PartOptions, partRecord } from './part-record.js';

export { routeMatrix } from '../../src/checks/verify/route-matrix/check.js';
export { mergeRecords } from '../../src/record/merge-records.js';
export { runEvents } from '../../src/record/run-events.js';
export { assess } from '../../src/run/assess.js';

/** The path is relative to the working directory, because a bundle does not know where its sources are. */
const healthy = once((): RunRecord => {
  const lines = (unpack(readFileSync('fixtures/corpus/default.ndjson.br')).get('healthy-lab') ?? '').split('\n');
  return recordOf(lines.filter((line) => line.startsWith('{')).map((line): unknown => JSON.parse(line)));
});

/** Builds a run in which the nodes `n0`, `n1`, ... and the providers `p0`, `p1`, ... reuse the responses of aisbf-1 in the healthy lab. */
export const playedRecord = (options: PartOptions): RunRecord =>
  partRecord(healthy(), {
    ...options,
    rename: (text) => text.replaceAll(/\bn\d+\b/g, 'aisbf-1').replaceAll(/\bp\d+\b/g, 'alpha'),
    edits: [
      // The balancer's header must name a node of this cluster.
      ({ outcome }) =>
        outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.servedBy !== undefined
          ? { outcome: { kind: 'answered', answer: { ...outcome.answer, servedBy: { raw: 'n0', node: 'n0' } } } }
          : undefined,
    ],
  });
