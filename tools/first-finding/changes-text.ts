import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allChecks } from 'aisbf-check';
import { memoize } from 'es-toolkit';
import { changesBetween } from '../../packages/aisbf-check/src/changes/changes-between.js';
import { stateOf } from '../../packages/aisbf-check/src/changes/state.js';
import { contractOf } from '../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../packages/aisbf-check/src/judge/judge.js';
import { storedFaultSchema } from '../../packages/lab/src/score/stored-faults.js';
import { recordIn } from './first-finding.js';
import { READABLE } from './readable.js';
import { GREEN, UNCHANGED } from './record-faults.js';

const MAX_OTHER_LINES = 2;

const stateAt = memoize((path: string) => stateOf(judgeRecord(recordIn(readFileSync(path, 'utf8')), allChecks, contractOf)));

/** Lists the changes from each record in one folder to the record of the same name in another. */
function pairsOf(before: string, after: string) {
  const files = existsSync(before) ? readdirSync(before).filter((file) => existsSync(join(after, file))) : [];
  return files.map((file) => ({
    name: file.replace('.ndjson', ''),
    changes: changesBetween(stateAt(join(before, file)), stateAt(join(after, file))),
  }));
}

type Pair = ReturnType<typeof pairsOf>[number];

/**
 * Grades whether the changes name the injected fault; `behaviour` marks a fault that changes nothing readable.
 * The topic must match too, because the lab restarts a node for most faults, and that change alone does not identify the fault.
 */
function markOf({ name, changes }: Pair, folder: string): 'named' | 'MISSED' | 'behaviour' {
  const { id, expected } = storedFaultSchema.parse(JSON.parse(readFileSync(join(folder, `${name}.expected.json`), 'utf8')));
  const topics = Object.entries(READABLE).flatMap(([topic, faults]) => (faults.includes(id) ? topic : []));
  if (topics.length === 0) return 'behaviour';
  const isRight = ({ topic, components, touches }: Pair['changes'][number]): boolean =>
    topics.includes(topic) &&
    expected.culprits.some(
      ({ factor, level }) =>
        factor === 'everything' || [...components, ...touches].some((one) => one.factor === factor && one.level === level),
    );
  return changes.some(isRight) && changes.length - 1 <= MAX_OTHER_LINES ? 'named' : 'MISSED';
}

const linesOf = (mark: string, { name, changes }: Pair): readonly string[] => [
  `${mark} ${name}`,
  ...changes.map(({ topic, text }) => `    ${topic}: ${text}`),
];

/** Reports how well `aisbf-check changes` names each recorded fault, and how often it reports a change in an unchanged lab. */
export function changesText(folder: string): string {
  const faults = pairsOf(join(folder, GREEN), folder).map((pair) => ({ pair, mark: markOf(pair, folder) }));
  const count = (mark: string): number => faults.filter((one) => one.mark === mark).length;
  const unchanged = Object.values(UNCHANGED).flatMap((kind) => {
    const pairs = pairsOf(join(folder, kind), join(folder, GREEN));
    const differing = pairs.filter(({ changes }) => changes.length > 0);
    return [...differing.flatMap((pair) => linesOf(kind, pair)), `${kind}: ${differing.length} of ${pairs.length} pairs differ`];
  });
  return [
    ...faults.flatMap(({ pair, mark }) => linesOf(mark, pair)),
    ...unchanged,
    `${count('named')} of ${count('named') + count('MISSED')} readable faults are named`,
  ].join('\n');
}
