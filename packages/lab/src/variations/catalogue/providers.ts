import { omit } from 'es-toolkit';
import type { Dialect } from 'fake-aisbf/upstreams';
import { editClusterFile } from '../changes.js';
import { chatResponseMatches } from '../proofs/responses.js';
import type { VariationContext, VariationGroup } from '../variation.js';

export const useDialect =
  (dialect: Dialect) =>
  async ({ lab, onRevert }: VariationContext): Promise<void> => {
    await lab.upstreams.speak(dialect);
    onRevert(() => lab.upstreams.speak('plain'));
  };

export const providers: VariationGroup = {
  title: 'Unusual but valid responses',
  variations: [
    {
      id: 'reasoning-model',
      title: 'a model spends all its tokens on reasoning: `content: null`, `finish_reason: length`',
      apply: useDialect('reasoning'),
      proof: chatResponseMatches(/"reasoning_content"/),
    },
    {
      id: 'hidden-reasoning',
      title: 'models reason without showing it and reach their limit: the text is empty',
      apply: useDialect('empty'),
      proof: chatResponseMatches(/"content": ?""/),
    },
    {
      id: 'think-tags',
      title: 'models begin their text with `<think>`, in several scripts',
      apply: useDialect('think-tags'),
      proof: chatResponseMatches(/<think>/, { provider: 'alpha' }),
    },
    {
      id: 'tool-calls',
      title: 'a model calls a tool: `content: null`',
      apply: useDialect('tool-calls'),
      proof: chatResponseMatches(/"tool_calls": ?\[/),
    },
    {
      id: 'model-refuses',
      title: 'a model declines: `content: null` beside `refusal`',
      apply: useDialect('refusal'),
      proof: chatResponseMatches(/"refusal": ?"/),
    },
    {
      id: 'no-usage',
      title: 'providers report no usage',
      async apply(context) {
        await useDialect('no-usage')(context);
        // Without usage, a route's `maxTokens` has no result.
        editClusterFile(context, (document) => ({
          ...document,
          routes: document.routes.map((route) => ({ ...route, expect: omit(route.expect, ['maxTokens']) })),
        }));
      },
      masks: ['provider-too-expensive'],
      // The pattern matches only a text that contains no `"usage": {`.
      proof: chatResponseMatches(/^(?!.*"usage": ?\{)/s, { stream: true }),
    },
    {
      id: 'fractional-usage',
      title: 'a provider counts fractions of tokens',
      apply: useDialect('fractional-usage'),
      proof: chatResponseMatches(/"total_tokens": ?\d+\.5/),
    },
    {
      id: 'azure-chunks',
      title: 'streams begin with a chunk of filter results that has an empty `id` and no choice',
      apply: useDialect('azure'),
      proof: chatResponseMatches(/"id": ?""/, { stream: true }),
    },
    {
      id: 'aggregator',
      title: 'a provider names another model, adds costs and comments, and sends usage in a last chunk without a choice',
      apply: useDialect('aggregator'),
      proof: chatResponseMatches(/"choices": ?\[\]/, { stream: true }),
    },
    {
      id: 'constant-id',
      title: 'a local server gives every reply the same `id`',
      apply: useDialect('constant-id'),
      proof: chatResponseMatches(/"chatcmpl-local"/),
    },
    {
      id: 'stream-in-one-piece',
      title: 'a provider sends a whole stream at once',
      apply: useDialect('one-piece'),
      masks: ['balancer-buffers-streams', 'node-buffers-streams'],
      // The fake provider `beta` responds with this text. The pattern matches only if no chunk boundary splits the text.
      proof: chatResponseMatches(/hello from beta/, { stream: true }),
    },
  ],
};
