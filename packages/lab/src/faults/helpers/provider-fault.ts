import { setTimeout as sleep } from 'node:timers/promises';
import { uniq } from 'es-toolkit';
import type { Behaviour } from 'fake-aisbf/upstreams';
import type { NodeSetup, RotationJson } from '../../generated-files/node-files.js';
import type { Lab } from '../../model/lab.js';
import type { Reply } from '../../support/send.js';
import { send } from '../../support/send.js';
import type { LabSpec } from '../../topology/spec.js';
import { providerOf } from '../../topology/spec.js';
import { defineFault, type Fault } from '../define-fault.js';
import { expectedFinding, suspect } from '../expect.js';
import type { FaultContext, FaultDefinition } from '../fault-definition.js';
import { needs } from '../needs.js';
import { countNodesWithFallback } from '../observe/fallback-providers.js';
import { providerEndpoint, restoreProvider, setProviderBehaviour } from './lab-access.js';
import { hostOfProvider } from './lab-providers.js';
import { redisPrefixes } from './planned-setup.js';
import { allNodes } from './select-nodes.js';
import { withoutFallbackFor } from './setup-edits.js';

function callProviderDirectly(lab: Lab, provider: string, timeoutMs = 5000): Promise<Reply | undefined> {
  const { type, model } = providerOf(lab.spec, provider);
  const { host, port } = providerEndpoint(lab, provider);
  const ollamaRequest = { path: '/api/generate', json: { model, prompt: 'user: lab', stream: false } };
  const openAiRequest = { path: '/v1/chat/completions', json: { model, messages: [{ role: 'user', content: 'lab' }] } };
  const { path, json } = type === 'ollama' ? ollamaRequest : openAiRequest;
  const reply = send(`http://${host}:${port}${path}`, { json, timeoutMs }).catch(() => undefined);
  // Undici's own time-out can be a second late.
  return Promise.race([reply, sleep(timeoutMs, undefined, { ref: false })]);
}

function describeReply(reply: Reply | undefined): string {
  return reply === undefined ? 'nothing in time' : `${reply.status} ${reply.text.slice(0, 80)}`;
}

function takesTurns({ providers }: RotationJson, provider: string): boolean {
  const members = providers.flatMap(({ provider_id: id, weight = 1, models }) =>
    (models.length === 0 ? [{ weight }] : models).map((model) => ({ id, weight: model.weight })),
  );
  const highest = Math.max(...members.map(({ weight }) => weight));
  const ids = uniq(members.filter(({ weight }) => weight === highest).map(({ id }) => id));
  return ids.length > 1 && ids.includes(provider);
}

/** A node does not fail over after a late or costly reply. So a rotation in which the provider takes turns can keep its members. */
export function withTurnsFor(setup: NodeSetup, provider: string): NodeSetup {
  const alone = withoutFallbackFor(setup, provider);
  const kept = Object.entries(setup.rotations).filter(([, rotation]) => takesTurns(rotation, provider));
  return { ...alone, rotations: { ...alone.rotations, ...Object.fromEntries(kept) } };
}

interface ProviderFault extends Pick<FaultDefinition<void>, 'slowToDiagnose' | 'defaultParameters' | 'allowedParameters'> {
  readonly id: string;
  readonly title: string;
  readonly behaviour: Behaviour | ((spec: LabSpec, context: FaultContext) => Behaviour);
  /** Returns whether the provider's direct response shows the fault. `reply` is undefined after a timeout. */
  replyShowsFault(reply: Reply | undefined): boolean;
  readonly proofTimeoutMs?: number | ((context: FaultContext) => number);
}

/**
 * Defines a fault in which a fake provider misbehaves for all callers. The nodes are restarted with no fallback for it, so that its
 * failures reach clients. The proof calls the provider directly.
 */
export function defineProviderFault({ behaviour, replyShowsFault, proofTimeoutMs, ...definition }: ProviderFault): Fault {
  const behaviourIn = (context: FaultContext): Behaviour =>
    typeof behaviour === 'function' ? behaviour(context.lab.spec, context) : behaviour;
  const stillReplies = (context: FaultContext): boolean => ['slow', 'usage'].includes(behaviourIn(context).kind);
  return defineFault({
    ...definition,
    worksOnRealNodes: true,
    targetKind: 'provider',
    requires: [needs.workingTargetProvider],
    nodesToRestart: allNodes,
    editNodeConfig: (config, context) => (stillReplies(context) ? withTurnsFor : withoutFallbackFor)(config, context.target),
    injectAfterNodesStart: (context) => setProviderBehaviour(context.lab, context.target, behaviourIn(context)),
    async revert({ lab, target }) {
      await restoreProvider(lab, target);
      await clearProviderCooldown(lab, target);
    },
    async proveActive(context) {
      const { lab, target } = context;
      const reply = await callProviderDirectly(
        lab,
        target,
        typeof proofTimeoutMs === 'function' ? proofTimeoutMs(context) : proofTimeoutMs,
      );
      const nodesWithFallback = await countNodesWithFallback(lab, target);
      return {
        isActive: replyShowsFault(reply) && (nodesWithFallback === 0 || stillReplies(context)),
        observed: `${target} itself returns ${describeReply(reply)}; on ${nodesWithFallback} nodes a rotation has a second member beside it`,
      };
    },
    expectedDiagnosis: (_labSpec, target) =>
      expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [suspect.provider(target)] }),
  });
}

export async function hasCooldown({ redis }: Pick<Lab, 'redis'>): Promise<boolean> {
  const keys = await redis.command('KEYS', '*aisbf:provider_disabled:*');
  return Array.isArray(keys) && keys.length > 0;
}

/** Deletes the provider's cooldown from Redis, where it would outlast the fault. Providers on the same server have failed with it. */
export async function clearProviderCooldown({ redis, spec }: Pick<Lab, 'redis' | 'spec'>, provider: string): Promise<void> {
  const onSameServer = spec.providers.filter(({ host }) => host === hostOfProvider(spec, provider)).map(({ id }) => id);
  const keys = spec.nodes.flatMap((node) =>
    [provider, ...onSameServer].map((id) => `${redisPrefixes(spec, node.id).cachePrefix}aisbf:provider_disabled:${id}`),
  );
  await redis.command('DEL', ...new Set(keys));
}
