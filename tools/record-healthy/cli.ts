import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runChecksOnLab } from '../../packages/lab/src/api/diagnose/diagnose-lab.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { judgeText } from '../corpus/judge-text.js';
import { recordsIn } from '../corpus/new-records.js';
import { writePack } from '../corpus/store.js';

const PACK = 'default';
const NAME = 'healthy-lab';

/** Records the run against a healthy lab that unit tests replay. Returns exit code 1, and stores nothing, if the run has a finding. */
export async function main(_args: readonly string[], root: string): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-healthy-'));
  try {
    await using lab = await startLab({ engine: 'native' });
    // The fixed seed keeps the names of test rows the same from one recording to the next.
    const { document } = await runChecksOnLab(lab, { record: join(folder, `${NAME}.ndjson`), seed: 'stored' });
    if (document.findings.length > 0) {
      const titles = document.findings.map(({ title }) => title).join('; ');
      process.stderr.write(`Failed to record ${NAME}: the run found "${titles}". Please run it again on an idle machine.\n`);
      return 1;
    }
    const records = recordsIn(folder, () => undefined);
    writePack(join(root, 'fixtures', 'corpus'), {
      name: PACK,
      records: new Map(records.map(({ name, text }) => [name, text])),
      expected: new Map(records.map(({ name, text }) => [name, { faults: [], ...judgeText(text, []) }])),
    });
    process.stdout.write(`${NAME} is in fixtures/corpus/${PACK}.ndjson.br\n`);
    return 0;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
