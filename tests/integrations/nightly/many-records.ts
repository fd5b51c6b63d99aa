import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const fixtures = fileURLToPath(new URL('../../../fixtures/records/', import.meta.url));

/** A cluster name, and the stored record to copy for it. */
export interface Copied {
  readonly name: string;
  readonly from: '0.99.87-healthy' | '0.99.87-n3-on-another-database' | '0.99.92-as-released';
}

/** Copies stored records of released nodes under new cluster names, to simulate a large fleet. */
export async function copyRecords(folder: string, clusters: readonly Copied[]): Promise<void> {
  for (const { name, from } of clusters) {
    const text = await readFile(join(fixtures, `${from}.ndjson`), 'utf8');
    await writeFile(join(folder, `${name}.ndjson`), text.replace('"name":"released-nodes"', `"name":"${name}"`));
  }
}
