import { judgeAll } from './judge-all.js';
import { recordsIn } from './new-records.js';
import { type Pack, writePack } from './store.js';
import type { Expectation } from './stored.js';
import { readWanted } from './wanted.js';

export interface Addition {
  readonly corpus: string;
  readonly packs: readonly Pack[];
  /** The folder with the new records. */
  readonly from: string;
  /** The name of the pack (a compressed file of records) to add them to. It may be a new one. */
  readonly pack: string;
}

/** Adds run records to the regression corpus, with their current diagnosis as the expectation. It replaces records of the same name in that pack. */
export async function addRecords({ corpus, packs, from, pack }: Addition): Promise<ReadonlyMap<string, Expectation>> {
  const added = recordsIn(from, readWanted(corpus, pack));
  const old = packs.find(({ name }) => name === pack);
  const duplicate = added.find(({ name }) => packs.some((other) => other !== old && other.records.has(name)));
  if (duplicate !== undefined)
    throw new Error(`Failed to add ${duplicate.name}: another pack has a record of that name. Please rename it.`);
  const judged = await judgeAll(added);
  writePack(corpus, {
    name: pack,
    records: new Map([...(old?.records ?? []), ...added.map(({ name, text }) => [name, text] as const)]),
    expected: new Map([...(old?.expected ?? []), ...judged]),
  });
  return judged;
}
