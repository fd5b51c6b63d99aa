import { retry } from 'es-toolkit';
import { assertNodeReady } from '../../packages/lab/src/components/nodes/ready.js';
import { sendUniqueChat } from '../../packages/lab/src/faults/observe/chat.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';
import { providerOf } from '../../packages/lab/src/topology/spec.js';

/** A local test cluster (a lab) with every usual component but fewer users and routes, so that a run takes less CPU time. */
export const SMALL_LAB: LabOptions = {
  engine: 'native',
  identities: ['ops', 'admin', 'probe'],
  routes: ['direct-alpha', 'direct-beta', 'direct-gamma', 'support-private'],
};

/** Waits until all nodes work. They reconnect to Redis within 1 s after a proxy is inserted or removed. */
export const untilReady = (lab: Lab): Promise<unknown> =>
  retry(() => Promise.all(lab.nodes.map((node) => assertNodeReady(lab, node))), { retries: 40, delay: 300 });

/** Returns SQL that deletes all rows that are added from now on. A run cannot clean up after itself while MySQL fails. */
export async function cleanUpScript({ mysql, spec }: Lab): Promise<string> {
  const statements = ['api_tokens', 'providers', 'rotations', 'autoselects'].map(async (name) => {
    const table = `${spec.environments.production.schema}.user_${name}`;
    const [row] = await mysql.root(`SELECT COALESCE(MAX(id), 0) AS id FROM ${table}`);
    return `DELETE FROM ${table} WHERE id > ${row?.['id']};`;
  });
  return (await Promise.all(statements)).join('\n');
}

/** Resets each node's failure count for a provider. A successful completion clears the count, but only a restart clears a cooldown. */
export async function forgetFailures(lab: Lab, provider: string): Promise<void> {
  const model = `${provider}/${providerOf(lab.spec, provider).model}`;
  for (const node of lab.nodes) if ((await sendUniqueChat(lab, node, { model })).status !== 200) await node.restart();
}
