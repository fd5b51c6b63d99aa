import { defineProviderFault } from '../toolkit.js';

/** This is far above the token limit that the cluster file sets for a response. */
const TOTAL_TOKENS = 50_000;
/** The fake provider reports 1 token for the prompt, and the rest for the completion. */
const COMPLETION_TOKENS = TOTAL_TOKENS - 1;

export const providerTooExpensive = defineProviderFault({
  id: 'provider-too-expensive',
  title: "a provider's responses exceed the token limits of the routes",
  behaviour: { kind: 'usage', totalTokens: TOTAL_TOKENS },
  replyShowsFault: (reply) => reply?.text.includes(String(COMPLETION_TOKENS)) ?? false,
});
