import type { Behaviour } from 'fake-aisbf/upstreams';
import type { Lab } from '../lab.js';
import { omitUndefined } from '../omit-undefined.js';
import type { Reply } from '../send.js';
import { send } from '../send.js';
import type { LabSpec } from '../spec/spec.js';
import { providerOf } from '../spec/spec.js';
import { defineFault, type Fault } from './define-fault.js';
import { expected, suspect } from './expect.js';
import { nodesWithSpare } from './observe/covered.js';
import { dependingOn } from './setup-edits.js';

/** A completion asked of a provider itself, in the protocol of its type and past every node; undefined where nothing came in time. */
function probeUpstream(lab: Lab, provider: string, timeoutMs = 5000): Promise<Reply | undefined> {
  const { type, model } = providerOf(lab.spec, provider);
  const { host, port } = lab.upstreams.endpoint(provider);
  const [path, json] =
    type === 'ollama'
      ? ['/api/generate', { model, prompt: 'user: lab', stream: false }]
      : ['/v1/chat/completions', { model, messages: [{ role: 'user', content: 'lab' }] }];
  return send(`http://${host}:${port}${path}`, { json, timeoutMs }).catch(() => undefined);
}

/** For a person. */
function inWordsOf(reply: Reply | undefined): string {
  return reply === undefined ? 'nothing in time' : `${reply.status} ${reply.text.slice(0, 80)}`;
}

interface ProviderFault {
  readonly id: string;
  readonly title: string;
  readonly behaviour: Behaviour | ((spec: LabSpec) => Behaviour);
  /** Whether the provider itself, asked past every node, shows it. */
  shows(reply: Reply | undefined): boolean;
  readonly patienceMs?: number;
  readonly waits?: true;
}

/** A provider that behaves so for everybody, while on every node each rotation that holds it holds it alone. */
export function providerFault({ id, title, behaviour, shows, patienceMs, waits }: ProviderFault): Fault {
  return defineFault({
    id,
    title,
    released: true,
    at: 'provider',
    ...omitUndefined({ waits }),
    nodes: (spec) => spec.nodes.map((node) => node.id),
    setup: (setup, { place: target }) => dependingOn(setup, target),
    async started({ lab, place: target }) {
      await lab.upstreams.behave(target, typeof behaviour === 'function' ? behaviour(lab.spec) : behaviour);
    },
    async undo({ lab, place: target }) {
      await lab.upstreams.behave(target, { kind: 'answer' });
      await forgetCooldowns(lab, target);
    },
    async prove({ lab, place: target }) {
      const reply = await probeUpstream(lab, target, patienceMs);
      const spare = await nodesWithSpare(lab, target);
      return {
        inForce: shows(reply) && spare === 0,
        seen: `${target} itself returns ${inWordsOf(reply)}; on ${spare} nodes a rotation has a second member beside it`,
      };
    },
    expect: (_spec, target) => expected(null, 'provider', 'route-policy', suspect.provider(target)),
  });
}

/** What nodes told each other of its failures outlives the cause. */
export async function forgetCooldowns({ redis, spec }: Pick<Lab, 'redis' | 'spec'>, provider: string): Promise<void> {
  await redis.command('DEL', `${spec.environments.production.cachePrefix}aisbf:provider_disabled:${provider}`);
}
