import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Expected } from '../../packages/lab/src/model/lab.js';

/**
 * Returns the path for the record of a lab with several faults, if AISBF_CHECK_RECORDS names a folder. It also writes the expected results
 * there, for `npm run corpus -- --add`.
 *
 * @param faults names such as `node-down:aisbf-2`
 * @param expected the expected result of each fault
 */
export async function keptRecord(faults: readonly string[], expected: readonly Expected[]): Promise<string | undefined> {
  const folder = process.env['AISBF_CHECK_RECORDS'];
  if (folder === undefined) return undefined;
  await mkdir(folder, { recursive: true });
  const name = join(folder, faults.map((fault) => fault.replace(':', '@').replaceAll('/', '+')).join('~'));
  const truth = expected.map((one, index) => ({ id: faults[index]?.split(':')[0], expected: one }));
  await writeFile(`${name}.expected.json`, JSON.stringify(truth, null, 2));
  return `${name}.ndjson`;
}
