import { fail, notApplicable, pass } from '../../../engine/results.js';
import { routeLimitCheck } from '../route-limit.js';

/** Compares the token usage of each route's chat with the route's `expect.maxTokens`. */
export const cost = routeLimitCheck({
  id: 'cost',
  title: 'every response stays within the token limit of its route',
  version: 1,
  layer: 'provider',
  // The setting to suggest if no route of the cluster file has a token limit.
  declares: 'tokens',
  limitOf: ({ maxTokens }) => maxTokens,
  // Evaluates one chat response. `meaning` holds what was parsed from its body. `routeLimitCheck` fills in the empty evidence lists.
  judge({ meaning: { totalTokens: tokens } }, max) {
    // Not every provider reports its usage, and a retry would not change that.
    if (tokens === undefined)
      return notApplicable('inconclusive', 'the provider does not report its token usage', [], { because: 'no-usage', max });
    return tokens > max
      ? fail('too-expensive', `the response used ${tokens} tokens, limit ${max}`, [], { tokens, max })
      : pass(`the response used ${tokens} tokens of ${max}`, [], { tokens, max });
  },
});
