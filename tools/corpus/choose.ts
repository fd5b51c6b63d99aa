import type { Pack } from './store.js';
import type { StoredRecord } from './stored.js';

/**
 * Selects run records from the regression corpus.
 * @param patterns each is a part of a record's name, or the full name of a pack (a file of records). An empty list selects every record
 * @throws if none matches, because an empty selection would pass without testing anything
 */
export function chooseRecords(packs: readonly Pack[], patterns: readonly string[]): readonly StoredRecord[] {
  const isWanted = (name: string, pack: string): boolean =>
    patterns.length === 0 || patterns.some((pattern) => name.includes(pattern) || pack === pattern);
  const chosen = packs.flatMap(({ name: pack, records, expected, wantedOf }) =>
    [...records].flatMap(([name, text]) => {
      const faults = expected.get(name)?.faults;
      if (faults === undefined)
        throw new Error(`Failed to judge ${name}: ${pack}.yaml does not have it. Please take that file from git again.`);
      return isWanted(name, pack) ? [{ name, text, faults, wanted: wantedOf?.(name) }] : [];
    }),
  );
  if (chosen.length > 0) return chosen;
  throw new Error(
    `Failed to choose records: none matches "${patterns.join(' ')}". Please give a part of a name in fixtures/corpus/*.yaml.`,
  );
}
