import { chatAnswer, takeChatSettings } from './chat-answer.js';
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
  const answer = chatAnswer(state, 1, request);
  const { finishReason, usage: { promptTokens = 1, completionTokens = 1 } = {} } = takeChatSettings(state, request, answer);
  const usage = { prompt: promptTokens, completion: completionTokens };
  const content = { provider, number: 1, model: request.model, text: answer.text, usage, finishReason };
  return { ...protocolForDialect('plain', 'openai', answer.calls).whole(content), created: 0 };
}
