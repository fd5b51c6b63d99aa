import { droppedFields, droppedForOllama } from '../../contracts/release-limits.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { type Clue, type ExpectationKind, type FailedChat, missedOneOf, TEXT_EXPECTATIONS, TOOL_EXPECTATIONS } from './clue.js';
import { forcedCallDefectIn } from './forced-calls.js';

// AISBF silently drops some parts of a chat before it calls the provider. That is a clue, a hint for the finding about a failed chat,
// only if the dropped part could have changed the expectation that the test missed. The clue's `variant` selects the advice.
// Expectations that begin with `content` test the text of the reply, while `json` and `schema` test the whole HTTP response.

const EXPECTATIONS_AFFECTED_BY_PART: Readonly<Record<'images' | 'tools', readonly ExpectationKind[]>> = {
  images: ['content', 'contentSchema', 'contentJson'],
  // A model without tools calls none, so `noToolCall` and `noOtherToolCall` are not affected.
  tools: ['toolCall', 'answerableCalls', 'finishReason', 'json'],
};

/**
 * Recognizes a chat that needed its tools or images, which nodes do not pass on to a provider of the type `ollama`.
 *
 * @example A chat offers a tool, an Ollama provider replies with text, and the test misses `toolCall`. The variant is `tools`.
 */
export function droppedForOllamaClue(failed: FailedChat): Clue | undefined {
  const { view, chat } = failed;
  const droppedParts = droppedForOllama(view.ctx.contract, chat.request.body, chat.reading.meaning);
  const part = droppedParts.find((dropped) => missedOneOf(failed, EXPECTATIONS_AFFECTED_BY_PART[dropped]));
  if (part === undefined) return undefined;
  return { variant: part, facts: [`the provider that answered has the type ollama, to which nodes send no ${part}`] };
}

/** The keys are fields of an OpenAI request. Other fields that nodes drop, such as `user` and `top_p`, explain no failure. */
const EXPECTATIONS_AFFECTED_BY_FIELD = new Map<string, readonly ExpectationKind[]>([
  ['response_format', TEXT_EXPECTATIONS],
  ['logit_bias', TEXT_EXPECTATIONS],
  ['stop', [...TEXT_EXPECTATIONS, 'finishReason', 'maxTokens']],
  ['max_completion_tokens', ['finishReason', 'maxTokens', 'json']],
  ['seed', ['sameOnAllNodes']],
  ['n', ['json', 'schema']],
  ['logprobs', ['json', 'schema']],
  ['top_logprobs', ['json', 'schema']],
  ['parallel_tool_calls', TOOL_EXPECTATIONS],
  ['functions', TOOL_EXPECTATIONS],
  ['function_call', TOOL_EXPECTATIONS],
]);

/**
 * Recognizes a chat that needed a field which nodes pass on to no provider.
 *
 * @example A chat sends `response_format` and `top_p`, and the test misses `contentJson`. The clue names only `response_format`.
 */
export function droppedFieldClue(failed: FailedChat): Clue | undefined {
  // No other field excuses a reply without its forced call.
  if (forcedCallDefectIn(failed.view, failed.test) !== undefined) return undefined;
  const dropped = droppedFields(failed.view.ctx.contract, failed.chat.request.body);
  const relevant = dropped.filter((field) => missedOneOf(failed, EXPECTATIONS_AFFECTED_BY_FIELD.get(field) ?? []));
  if (relevant.length === 0) return undefined;
  const fields = joinAllNames(relevant);
  return { variant: 'dropped-field', facts: [`nodes of this release drop ${fields} from every request`], values: { fields } };
}
