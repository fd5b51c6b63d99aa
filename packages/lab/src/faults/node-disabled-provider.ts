import { z } from 'zod';
import type { Lab } from '../lab.js';
import type { LabNode } from '../lab-parts.js';
import { send } from '../send.js';
import { defineFault, targetsIn } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { isSetApart } from './observe/set-apart.js';

const AN_HOUR = 3600;

const healthOf = z.record(z.string(), z.looseObject({ status: z.string() }));

const keyOf = (lab: Lab, provider: string): string => `${lab.spec.environments.production.cachePrefix}aisbf:provider_disabled:${provider}`;

/** What a node says of its providers; asking makes it look at what the others wrote into the cache, and remember that. */
async function toldBy(lab: Lab, node: LabNode): Promise<Readonly<Record<string, { readonly status: string }>>> {
  const { text } = await send(`${node.url}/api/v1/providers/health`, { token: lab.internals.secrets.own });
  return healthOf.parse(JSON.parse(text));
}

/**
 * One node still keeps a provider in cooldown: it has read the others' word in Redis and remembers it, and they have taken it back since.
 * Deleting the key, or a success elsewhere, does not reach such a node before its own deadline.
 */
export const nodeDisabledProvider = defineFault({
  id: 'node-disabled-provider',
  title: 'only one node keeps a provider disabled',
  released: true,
  at: 'node/provider',
  nodes: (_spec, target) => [targetsIn(target).node],
  async started({ lab, place: target }) {
    const { node, provider } = targetsIn(target);
    const until = `\0${Date.now() / 1000 + AN_HOUR}`;
    await lab.redis.command('SET', keyOf(lab, provider), until, 'EX', String(AN_HOUR + 60));
    await toldBy(lab, lab.node(node));
    await lab.redis.command('DEL', keyOf(lab, provider));
  },
  async prove({ lab, place: target }) {
    const { node, provider } = targetsIn(target);
    const written = await lab.redis.command('EXISTS', keyOf(lab, provider));
    const all = await Promise.all(lab.nodes.map((one) => toldBy(lab, one)));
    const without = lab.nodes.filter((_, index) => all[index]?.[provider]?.status === 'unavailable').map(({ spec }) => spec.id);
    return {
      inForce: written === 0 && isSetApart(node, without, lab),
      seen: `Redis ${written === 0 ? 'says nothing' : 'says something'} of ${provider}; ${without.length === 0 ? 'no node' : without.join(', ')} calls it unavailable`,
    };
  },
  expect(spec, target) {
    const { node, provider } = targetsIn(target);
    return expected(symptoms.everyOther, 'node', 'infrastructure', suspect.node(spec, node), suspect.provider(provider));
  },
});
