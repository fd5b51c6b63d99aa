import { open, readFile } from 'node:fs/promises';

// The format is in https://www.sqlite.org/fileformat2.html#the_rollback_journal.
const MAGIC = Buffer.from('d9d505f920a163d7', 'hex');
const HEADER = { pageCount: 8, nonce: 12, databasePages: 16, sectorSize: 20, pageSize: 24, length: 28 } as const;
const INTEGER_BYTES = 4;
const CHECKSUM_STEP = 200;

export const journalOf = (file: string): string => `${file}-journal`;

const hasHeaderAt = (journal: Buffer, offset: number): boolean =>
  offset + HEADER.length <= journal.length && journal.subarray(offset, offset + MAGIC.length).equals(MAGIC);

function checksumOf(page: Buffer, nonce: number): number {
  let sum = nonce;
  for (let index = page.length - CHECKSUM_STEP; index > 0; index -= CHECKSUM_STEP) sum += page.readUInt8(index);
  return sum >>> 0;
}

/** Yields the pages as they were before the transaction. A page that was not saved completely ends the journal. */
function* savedPages(journal: Buffer): Generator<{ readonly position: number; readonly page: Buffer }> {
  const sectorSize = journal.readUInt32BE(HEADER.sectorSize);
  const pageSize = journal.readUInt32BE(HEADER.pageSize);
  const entrySize = INTEGER_BYTES + pageSize + INTEGER_BYTES;
  for (let header = 0; hasHeaderAt(journal, header);) {
    const nonce = journal.readUInt32BE(header + HEADER.nonce);
    const end = header + sectorSize + journal.readUInt32BE(header + HEADER.pageCount) * entrySize;
    for (let entry = header + sectorSize; entry < end; entry += entrySize) {
      if (entry + entrySize > journal.length) return;
      const page = journal.subarray(entry + INTEGER_BYTES, entry + INTEGER_BYTES + pageSize);
      if (journal.readUInt32BE(entry + INTEGER_BYTES + pageSize) !== checksumOf(page, nonce)) return;
      yield { position: (journal.readUInt32BE(entry) - 1) * pageSize, page };
    }
    header = Math.ceil(end / sectorSize) * sectorSize;
  }
}

/**
 * Undoes the transaction of a killed process in `file`.
 * SQLite normally does this itself, but node-sqlite3-wasm takes its own lock for that of a live writer, and reads the half-written file.
 */
export async function rollBack(file: string, journalFile: string): Promise<void> {
  const journal = await readFile(journalFile);
  // SQLite completes the header before it changes the database.
  if (!hasHeaderAt(journal, 0)) return;
  const database = await open(file, 'r+');
  try {
    await database.truncate(journal.readUInt32BE(HEADER.databasePages) * journal.readUInt32BE(HEADER.pageSize));
    for (const { position, page } of savedPages(journal)) await database.write(page, 0, page.length, position);
  } finally {
    await database.close();
  }
}
