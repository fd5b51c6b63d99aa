import { defineProviderFault } from './provider-fault.js';

/** This is far above the token limit that the cluster file sets for a response. */
const TOTAL_TOKENS = 50_000;

/**
 * Fault: a provider reports more token usage than the routes allow. The proof calls it directly and looks for the count of completion
 * tokens, which is the total less 1 prompt token.
 */
export const providerTooExpensive = defineProviderFault({
  id: 'provider-too-expensive',
  title: "a provider's responses exceed the token limits of the routes",
  behaviour: { kind: 'usage', totalTokens: TOTAL_TOKENS },
  shows: (reply) => reply?.text.includes(String(TOTAL_TOKENS - 1)) ?? false,
});
