import { chatAnswer } from './chat-answer.js';
import { protocolForDialect } from './dialects.js';
import { embeddingList } from './embeddings.js';
import { readCompletion } from './prompt.js';
import { ProviderState } from './provider-state.js';
import type { ScriptRule } from './script.js';

/** Returns the body with which a healthy provider would answer a plain chat or a request for embeddings. */
export function previewResponse(script: readonly ScriptRule[], provider: string, body: object): object {
  const state = new ProviderState(provider);
  // A preview gets copies, so that it uses up no rule.
  state.script = script.filter(({ status }) => status === undefined).map((rule) => ({ ...rule }));
  if (!('messages' in body)) return embeddingList(state, body).answer;
  const request = readCompletion(body);
  const { text, calls } = chatAnswer(state, 1, request);
  const content = { provider, number: 1, model: request.model, text, usage: { prompt: 1, completion: 1 } };
  return { ...protocolForDialect('plain', 'openai', calls).whole(content), created: 0 };
}
