/** What `npm run bench -- scale` needs, as one entry. */

import { readFileSync } from 'node:fs';
import { once } from 'es-toolkit';
import { unpack } from '../../../../tools/corpus/pack.js';
import type { RunRecord } from '../../src/record/events.js';
import { recordOf } from '../../src/record/reader.js';
import { type PartOptions, partRecord } from './part-record.js';

export { routeMatrix } from '../../src/checks/route-matrix/check.js';
export { mergeRecords } from '../../src/record/merge-records.js';
export { runEvents } from '../../src/record/run-events.js';
export { assess } from '../../src/run/assess.js';

/** Read from where `npm run` starts: a bundle does not know the place of its sources. */
const healthy = once((): RunRecord => {
  const lines = (unpack(readFileSync('fixtures/corpus/current.ndjson.br')).get('healthy-lab') ?? '').split('\n');
  return recordOf(lines.filter((line) => line.startsWith('{')).map((line): unknown => JSON.parse(line)));
});

/** A run in which the nodes `n0`, `n1`, ... respond to the models `alpha/m0`, `alpha/m1`, ... as aisbf-1 of the healthy lab did to its own. */
export const playedRecord = (options: PartOptions): RunRecord =>
  partRecord(healthy(), {
    ...options,
    rename: (text) => text.replaceAll(/\bn\d+\b/g, 'aisbf-1').replaceAll(/\/m\d+\b/g, '/chat-model'),
    edits: [
      // The balancer's header must name a node of this cluster.
      ({ outcome }) =>
        outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.servedBy !== undefined
          ? { outcome: { kind: 'answered', answer: { ...outcome.answer, servedBy: { raw: 'n0', node: 'n0' } } } }
          : undefined,
    ],
  });
