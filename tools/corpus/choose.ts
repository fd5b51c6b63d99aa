import { createHash } from 'node:crypto';
import type { Pack } from './store.js';
import type { StoredRecord } from './stored.js';

/** Selects 1 record in 5 by the hash of its name, so that adding a record does not change the sample for the others. */
const isInSample = (name: string): boolean => createHash('sha256').update(name).digest().readUInt32BE() % 5 === 0;

export interface Choice {
  /** Each is a part of a record's name, or the full name of a pack (a file of records). An empty list selects every record. */
  readonly patterns: readonly string[];
  /** If true, only 1 in 5 of the matching records is selected. */
  readonly fifth: boolean;
}

/**
 * Selects run records from the regression corpus.
 * @throws if none matches, because an empty selection would pass without testing anything
 */
export function chooseRecords(packs: readonly Pack[], { patterns, fifth }: Choice): readonly StoredRecord[] {
  const isWanted = (name: string, pack: string): boolean =>
    patterns.length === 0 || patterns.some((pattern) => name.includes(pattern) || pack === pattern);
  const chosen = packs.flatMap(({ name: pack, records, expected, wantedOf }) =>
    [...records].flatMap(([name, text]) => {
      const faults = expected.get(name)?.faults;
      if (faults === undefined)
        throw new Error(`Failed to judge ${name}: ${pack}.yaml does not have it. Please take that file from git again.`);
      return isWanted(name, pack) && (!fifth || isInSample(name)) ? [{ name, text, faults, wanted: wantedOf?.(name) }] : [];
    }),
  );
  if (chosen.length > 0) return chosen;
  throw new Error(
    `Failed to choose records: none matches "${patterns.join(' ')}". Please give a part of a name in fixtures/corpus/*.yaml.`,
  );
}
