import { uniq } from 'es-toolkit';
import { completionDetails, type ToolCall } from '../../contracts/completion-details.js';
import type { ChatMeaning } from '../../contracts/contract.js';
import { applyExpression } from '../../engine/jmespath.js';
import { toJson } from '../../engine/json.js';
import { parseJson } from '../../model/json-text.js';
import type { HttpResponse } from '../../model/observation.js';
import type { ExpectedOf } from '../../model/spec.js';
import { fillExpression, fillMatcher, fillText, type Variables } from '../variables.js';
import { quote } from './matchers.js';
import { type Evaluation, evaluateMatcher, evaluateTime, MET, mismatch, undecided } from './mismatch.js';
import { evaluateSchema } from './response-assertions.js';

/** A chat that completed. */
export interface Completion {
  readonly http: HttpResponse;
  /** What was parsed from the response: the text, the provider that served it, and the token count. */
  readonly meaning: ChatMeaning;
  readonly durationMs: number;
  /** The providers that the route may send the prompt to, as the node lists them. It is undefined if the node does not list them. */
  readonly members?: readonly string[] | undefined;
  /** The values of the spec's `{{variables}}`, which the `fill` functions insert. */
  readonly variables: Variables;
}

function tryParseJson(text: string): { readonly json: unknown } | undefined {
  try {
    return { json: parseJson(text) };
  } catch {
    // The caller reports the text that is not JSON.
    return undefined;
  }
}

function describeAnswer({ http, meaning }: Completion): string {
  const { toolCalls, finishReason } = completionDetails(http);
  if (toolCalls.length > 0) return `a call of ${uniq(toolCalls.map(({ name }) => name)).join(', ')}`;
  return `text: ${quote(meaning.text ?? '')}${finishReason === 'length' ? ', cut off at max_tokens' : ''}`;
}

type ExpectedCall = ExpectedOf<'toolCall'>;

/** Tests the arguments of a tool call. The spec maps JMESPath expressions to matchers. */
function evaluateArguments(call: ToolCall, { arguments: matchers = {} }: ExpectedCall, variables: Variables): Evaluation {
  const parsed = tryParseJson(call.arguments === '' ? '{}' : call.arguments);
  if (parsed === undefined) return mismatch(`a call of ${call.name} with JSON arguments`, quote(call.arguments));
  for (const [template, matcher] of Object.entries(matchers)) {
    const expression = fillExpression(template, variables);
    const projection = applyExpression(expression, parsed.json);
    const value = 'value' in projection ? projection.value : null;
    const evaluation = evaluateMatcher(`argument ${expression} of ${call.name}`, value, fillMatcher(matcher, variables));
    if (evaluation.kind === 'mismatch') return { ...evaluation, received: quote(toJson(parsed.json)) };
  }
  return MET;
}

function evaluateToolCall(completion: Completion, expected: ExpectedCall): Evaluation {
  const name = fillText(expected.name, completion.variables);
  const calls = completionDetails(completion.http).toolCalls.filter((call) => call.name === name);
  const evaluations = calls.map((call) => evaluateArguments(call, expected, completion.variables));
  return evaluations.find(({ kind }) => kind === 'met') ?? evaluations[0] ?? mismatch(`a call of ${name}`, describeAnswer(completion));
}

/** Requires that only allowed providers served the chat, and that the route cannot reach any other provider. */
function evaluateServedBy({ meaning: { servedBy }, members }: Completion, allowed: readonly string[]): Evaluation {
  const expected = `only the providers ${allowed.join(', ')}`;
  if (servedBy !== undefined && !allowed.includes(servedBy)) return mismatch(expected, `a response from ${servedBy}`);
  const forbidden = (members ?? []).filter((provider) => !allowed.includes(provider));
  if (forbidden.length > 0) return mismatch(expected, `a route that may also reach ${forbidden.join(', ')}`);
  if (servedBy !== undefined || members !== undefined) return MET;
  return undecided('the response does not name its provider, and no declared identity can list the members of this route');
}

type ExpectedOfChat = ExpectedOf<'content' | 'contentSchema' | 'toolCall' | 'finishReason' | 'servedBy' | 'maxFirstTokenMs' | 'maxTokens'>;

export function evaluateCompletion(completion: Completion, expected: ExpectedOfChat): Evaluation {
  const { http, meaning, durationMs, variables } = completion;
  switch (expected.kind) {
    case 'content': {
      const evaluation = evaluateMatcher('the content', meaning.text ?? '', fillMatcher(expected.matcher, variables));
      return evaluation.kind === 'mismatch' ? { ...evaluation, received: describeAnswer(completion) } : evaluation;
    }
    case 'contentSchema': {
      const answer = tryParseJson(meaning.text ?? '');
      return answer === undefined
        ? mismatch('JSON content', describeAnswer(completion))
        : evaluateSchema('content', answer.json, expected.schema);
    }
    case 'toolCall':
      return evaluateToolCall(completion, expected);
    case 'finishReason': {
      const { finishReason } = completionDetails(http);
      if (finishReason === undefined) return undecided('the response states no finish reason');
      return evaluateMatcher('the finish reason', finishReason, fillMatcher(expected.matcher, variables));
    }
    case 'servedBy':
      return evaluateServedBy(completion, expected.providers);
    case 'maxFirstTokenMs':
      return evaluateTime('the first token', completionDetails(http).firstTokenMs ?? durationMs, expected.limit);
    case 'maxTokens': {
      const { totalTokens } = meaning;
      if (totalTokens === undefined) return undecided('the response reports no usage');
      return totalTokens <= expected.limit ? MET : mismatch(`at most ${expected.limit} tokens`, String(totalTokens));
    }
  }
}
