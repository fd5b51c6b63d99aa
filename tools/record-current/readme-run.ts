import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runChecks } from 'aisbf-check/runs';
import { parse } from 'yaml';
import { z } from 'zod';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { FaultCase } from '../score/case.js';
import { storeFault } from '../score/stored-faults.js';

/** README's file gets these addresses from the lab's own file. It gets no account that can write to MySQL. */
const addressesSchema = z.object({
  nodes: z.json(),
  entry: z.json(),
  mysql: z.object({ url: z.string() }),
  redis: z.json(),
  neighbours: z.json(),
});

function shownInReadme(root: string, file: string): unknown {
  const block = readFileSync(join(root, 'README.md'), 'utf8').split(`# ${file}\n`)[1]?.split('\n```')[0];
  if (block === undefined) throw new Error(`Failed to read ${file}: README.md does not show it. Please name a file that it shows.`);
  return parse(block);
}

/** Records one fault into `folder`, with README's cluster file and spec, the balancer, the stores and the neighbour. */
export async function recordWithReadmeFile(fault: FaultCase, root: string, folder: string): Promise<void> {
  await using lab = await startLab({ engine: 'native', script: [{ toolCall: { name: 'get_order' } }] });
  const cwd = lab.internals.watchdog.dir;
  const targeted = findFault(fault, lab.spec).fault.on(lab, fault.place);
  await withFaults([targeted], async () => {
    const content = {
      ...z.looseObject({}).parse(shownInReadme(root, 'aisbf-check.yaml')),
      ...addressesSchema.parse(parse(lab.clusterFile)),
      specs: shownInReadme(root, 'specs/support-bot.yaml'),
    };
    writeFileSync(join(cwd, 'readme.yaml'), JSON.stringify(content), { mode: 0o600 });
    const env = { ...lab.env, OPS_TOKEN: lab.token('ops'), ADMIN_TOKEN: lab.token('admin') };
    await runChecks({ cluster: 'readme.yaml', cwd, env, allow: ['spends'], record: await storeFault(folder, fault, targeted.expected) });
  });
}
