import { retry } from 'es-toolkit';
import { chatOn } from '../../packages/lab/src/faults/observe/chat.js';
import type { Lab } from '../../packages/lab/src/lab.js';
import type { LabOptions } from '../../packages/lab/src/lab-options.js';
import { proveReady } from '../../packages/lab/src/ready.js';
import { providerOf } from '../../packages/lab/src/spec/spec.js';

/** Every component of the usual lab, with fewer users and routes: a run takes less processor time. */
export const SMALL_LAB: LabOptions = {
  engine: 'native',
  identities: ['ops', 'admin', 'probe'],
  routes: ['direct-alpha', 'direct-beta', 'direct-gamma', 'support-private'],
};

/** Nodes connect to Redis again within a second after their wires were moved. */
export const untilReady = (lab: Lab): Promise<unknown> =>
  retry(() => Promise.all(lab.nodes.map((node) => proveReady(lab, node))), { retries: 40, delay: 300 });

/** A run cannot delete its rows from a MySQL that fails. @returns what deletes all that are added from now on */
export async function cleanUpScript({ mysql, spec }: Lab): Promise<string> {
  const statements = ['api_tokens', 'providers', 'rotations', 'autoselects'].map(async (name) => {
    const table = `${spec.environments.production.schema}.user_${name}`;
    const [row] = await mysql.root(`SELECT COALESCE(MAX(id), 0) AS id FROM ${table}`);
    return `DELETE FROM ${table} WHERE id > ${row?.['id']};`;
  });
  return (await Promise.all(statements)).join('\n');
}

/** A node forgets the failures of a provider with its next completion, and a cooldown only with a restart. */
export async function forgetFailures(lab: Lab, provider: string): Promise<void> {
  const model = `${provider}/${providerOf(lab.spec, provider).model}`;
  for (const node of lab.nodes) if ((await chatOn(lab, node, { model })).status !== 200) await node.restart();
}
