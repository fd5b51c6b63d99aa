import type { Behaviour } from 'fake-aisbf/upstreams';
import type { Lab } from '../lab.js';
import { omitUndefined } from '../omit-undefined.js';
import type { Reply } from '../send.js';
import { send } from '../send.js';
import type { LabSpec } from '../spec/spec.js';
import { providerOf } from '../spec/spec.js';
import { defineFault, type Fault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { countNodesWithFallback } from './observe/fallback-providers.js';
import { withoutFallbackFor } from './setup-edits.js';

/** Sends a chat directly to a provider, in its own protocol and bypassing the nodes. Returns undefined if it fails or times out. */
function probeUpstream(lab: Lab, provider: string, timeoutMs = 5000): Promise<Reply | undefined> {
  const { type, model } = providerOf(lab.spec, provider);
  const { host, port } = lab.upstreams.endpoint(provider);
  const [path, json] =
    type === 'ollama'
      ? ['/api/generate', { model, prompt: 'user: lab', stream: false }]
      : ['/v1/chat/completions', { model, messages: [{ role: 'user', content: 'lab' }] }];
  return send(`http://${host}:${port}${path}`, { json, timeoutMs }).catch(() => undefined);
}

function describeReply(reply: Reply | undefined): string {
  return reply === undefined ? 'nothing in time' : `${reply.status} ${reply.text.slice(0, 80)}`;
}

interface ProviderFault {
  readonly id: string;
  readonly title: string;
  readonly behaviour: Behaviour | ((spec: LabSpec) => Behaviour);
  /** Returns whether the provider's direct response shows the fault. `reply` is undefined after a timeout. */
  shows(reply: Reply | undefined): boolean;
  /** The timeout of the proof's request. */
  readonly patienceMs?: number;
  readonly waits?: true;
}

/**
 * Defines a fault in which a fake provider misbehaves for all callers. The nodes are restarted with no fallback for it, so that its
 * failures reach clients. The proof calls the provider directly.
 */
export function defineProviderFault({ id, title, behaviour, shows, patienceMs, waits }: ProviderFault): Fault {
  return defineFault({
    id,
    title,
    released: true,
    at: 'provider',
    ...omitUndefined({ waits }),
    nodes: (spec) => spec.nodes.map((node) => node.id),
    setup: (setup, { place: target }) => withoutFallbackFor(setup, target),
    async started({ lab, place: target }) {
      await lab.upstreams.behave(target, typeof behaviour === 'function' ? behaviour(lab.spec) : behaviour);
    },
    async undo({ lab, place: target }) {
      await lab.upstreams.behave(target, { kind: 'answer' });
      await clearProviderCooldown(lab, target);
    },
    async prove({ lab, place: target }) {
      const reply = await probeUpstream(lab, target, patienceMs);
      const nodesWithFallback = await countNodesWithFallback(lab, target);
      return {
        inForce: shows(reply) && nodesWithFallback === 0,
        seen: `${target} itself returns ${describeReply(reply)}; on ${nodesWithFallback} nodes a rotation has a second member beside it`,
      };
    },
    expect: (_spec, target) => expectedFinding(null, 'provider', 'route-policy', suspect.provider(target)),
  });
}

/** Deletes the provider's cooldown from Redis. Nodes share it there, and it would outlast the fault. */
export async function clearProviderCooldown({ redis, spec }: Pick<Lab, 'redis' | 'spec'>, provider: string): Promise<void> {
  await redis.command('DEL', `${spec.environments.production.cachePrefix}aisbf:provider_disabled:${provider}`);
}
