import type { Dialect } from 'fake-aisbf/upstreams';
import { mapRecordValues } from '../../faults/helpers/setup-edits.js';
import { summarizeReply } from '../../faults/observe/chat.js';
import { send } from '../../support/send.js';
import { RELEASE_COOLDOWN_SECONDS } from '../../topology/spec.js';
import { configureNodes, editClusterFile } from '../changes.js';
import { uniqueChatBody } from '../proofs/application.js';
import type { VariationContext, VariationGroup, VariationProof } from '../variation.js';
import { useDialect } from './providers.js';

async function validateRequests(context: VariationContext, dialect: Dialect): Promise<void> {
  await useDialect(dialect)(context);
  await configureNodes(context, (setup) => ({
    ...setup,
    providers: mapRecordValues(setup.providers, (provider) => ({ ...provider, default_error_cooldown: RELEASE_COOLDOWN_SECONDS })),
  }));
}

/** The proof bypasses the nodes, which would count the rejection towards a cooldown. */
const providerRejects = (field: string, value: number | boolean): VariationProof => ({
  async run({ lab }) {
    const { host, port } = lab.upstreams.endpoint('beta');
    const reply = await send(`http://${host}:${port}/v1/chat/completions`, { json: { ...uniqueChatBody('chat-model'), [field]: value } });
    return { inForce: reply.status === 400, seen: summarizeReply(reply) };
  },
});

export const strictProviders: VariationGroup = {
  title: 'Providers that validate requests',
  variations: [
    {
      id: 'rejects-max-tokens',
      title: "a model rejects `max_tokens`, as OpenAI's reasoning models do",
      apply: (context) => validateRequests(context, 'rejects-max-tokens'),
      proof: providerRejects('max_tokens', 4096),
    },
    {
      id: 'rejects-low-limit',
      title: 'a model returns an error if its reasoning uses up `max_tokens`',
      apply: (context) => validateRequests(context, 'rejects-low-limit'),
      proof: providerRejects('max_tokens', 256),
    },
    {
      id: 'rejects-streams',
      title: 'an account may not stream a model, and no application streams',
      apply(context) {
        editClusterFile(context, (document) => ({ ...document, routes: document.routes.map(({ forceStream: _, ...route }) => route) }));
        return validateRequests(context, 'rejects-streams');
      },
      masks: ['balancer-buffers-streams', 'balancer-cuts-streams', 'node-buffers-streams', 'node-cuts-streams'],
      proof: providerRejects('stream', true),
    },
  ],
};
