import type { Fault, Lab } from 'aisbf-check/lab';
import { pick } from 'es-toolkit';
import { parse } from 'yaml';
import { z } from 'zod';

export const SPEC = {
  name: 'the bot replies',
  as: ['admin'],
  steps: [
    {
      chat: { model: 'autoselect/chat-default', messages: [{ role: 'user', content: 'Where is order 4711?' }] },
      expect: { content: { contains: 'hello from' } },
    },
  ],
} as const;

const named = z.array(z.looseObject({ id: z.string() }));
const labFileSchema = z.looseObject({ nodes: named, identities: named, mysql: z.object({ url: z.string() }) });

// biome-ignore lint/suspicious/noTemplateCurlyInString: This is a variable of the cluster file.
const SETTINGS = { notify: { webhook: '${WEBHOOK}' }, limits: { observeMs: 0 } };

/** Returns README's cluster file with balancer and stores. Some faults change the addresses or identities in it. */
export function readmeFile(lab: Lab, fault: Pick<Fault, 'at'>, observeMs: number | undefined) {
  const file = labFileSchema.parse(parse(lab.clusterFile));
  return {
    ...pick(file, ['name', 'nodes', 'entry', 'tls', 'mysql', 'redis']),
    ...(fault.at === 'environment' && pick(file, ['neighbours'])),
    identities: file.identities.filter(({ id }) => id === 'ops' || id === 'admin'),
    specs: ['specs/'],
    require: ['specs'],
    ...SETTINGS,
    limits: { observeMs },
  };
}

/** Returns a file that hides a fault: its nodes are drained, and the spec, the user, the balancer and the stores are gone. */
export function blindFile(lab: Lab, brokenNodes: readonly string[]) {
  const file = labFileSchema.parse(parse(lab.clusterFile));
  const drain = { reason: 'under repair', expires: '2999-01-01' };
  return {
    ...pick(file, ['name', 'tls']),
    nodes: file.nodes.map((node) => (brokenNodes.includes(node.id) ? { ...node, drain } : node)),
    identities: file.identities.filter(({ id }) => id === 'ops'),
    ...SETTINGS,
  };
}
