import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const fixtures = fileURLToPath(new URL('../../../fixtures/records/', import.meta.url));

/** Which of the fixtures a cluster has. */
export interface Copied {
  readonly name: string;
  readonly from: '0.99.87-healthy' | '0.99.87-n3-on-another-database' | '0.99.92-as-released';
}

/** Writes records of released nodes under other names: many clusters from a few. */
export async function copyRecords(folder: string, clusters: readonly Copied[]): Promise<void> {
  for (const { name, from } of clusters) {
    const text = await readFile(join(fixtures, `${from}.ndjson`), 'utf8');
    await writeFile(join(folder, `${name}.ndjson`), text.replace('"name":"released-nodes"', `"name":"${name}"`));
  }
}
