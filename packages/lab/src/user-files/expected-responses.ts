import type { Cluster } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { groupBy, mapValues, maxBy, pick } from 'es-toolkit';
import get from 'es-toolkit/compat/get';
import set from 'es-toolkit/compat/set';
import { readCompletion, type ScriptRule, scriptSchema } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { type JsonValue, type Matcher, textMatching, valueMatching, valueOfSchema } from './samples.js';
import { type Assertion, type ModelCall, modelCallsInSpecs } from './spec-calls.js';

// A user's specs (test scenarios) assert things about responses. This file derives rules that make the fake providers satisfy them.

/** Matches the JSON query for the length of an embedding, such as `length(data[0].embedding)`. */
const EMBEDDING_SIZE = /^length\(data\[\d+\]\.embedding\)$/;
/** Matches a JSON query that only names a field, such as `address.lines[0]`. */
const FIELD_PATH = /^\w+(\.\w+|\[\d{1,2}\])*$/;

const toolSchema = z.object({
  function: z.object({
    name: z.string(),
    parameters: z.looseObject({ properties: z.record(z.string(), z.unknown()), required: z.array(z.string()) }),
  }),
});

/** Builds a sample of each argument that a tool requires and describes. */
function requiredArguments(name: string, tools: readonly unknown[]): Record<string, JsonValue> {
  const parameters = tools.map((tool) => toolSchema.safeParse(tool).data?.function).find((tool) => tool?.name === name)?.parameters;
  return parameters === undefined
    ? {}
    : mapValues(pick(parameters.properties, parameters.required), (schema) => valueOfSchema(schema, parameters));
}

/** Builds the arguments of a tool call that satisfy the matchers, which are keyed by JSON query. */
function argumentsMatching(
  required: Record<string, JsonValue>,
  matchers: Readonly<Record<string, Matcher>> = {},
): Record<string, JsonValue> {
  const values = { ...required };
  for (const [expression, matcher] of Object.entries(matchers)) {
    if (FIELD_PATH.test(expression) && matcher.exists !== false)
      set(values, expression, valueMatching(matcher) ?? get(values, expression) ?? null);
  }
  return values;
}

function textFor(matcher: Matcher): ScriptRule | undefined {
  const value = valueMatching(matcher);
  if (Array.isArray(value)) return { text: value.join(' ') };
  return typeof value === 'string' ? { text: value } : undefined;
}

/** Returns a provider response that satisfies the assertion, if it implies one. A kind without a case here does not compile. */
function responseFor(assertion: Assertion, tools: readonly unknown[]): ScriptRule | undefined {
  switch (assertion.kind) {
    case 'toolCall':
      return {
        toolCall: { name: assertion.name, arguments: argumentsMatching(requiredArguments(assertion.name, tools), assertion.arguments) },
      };
    case 'contentSchema':
      return { json: valueOfSchema(assertion.schema) };
    case 'content':
      return textFor(assertion.matcher);
    case 'json': {
      const size = EMBEDDING_SIZE.test(assertion.expression) ? valueMatching(assertion.matcher) : undefined;
      return typeof size === 'number' ? { embedding: { size } } : undefined;
    }
    case 'status':
    case 'refused':
    case 'header':
    case 'body':
    case 'schema':
    case 'shippedSchema':
    case 'sameOnAllNodes':
    case 'rows':
    case 'keys':
    case 'ttl':
    case 'contentJson':
    case 'forbiddenToolCall':
    case 'noOtherToolCall':
    case 'noToolCall':
    case 'finishReason':
    case 'servedBy':
    case 'answeredBy':
    case 'maxLatencyMs':
    case 'maxFirstTokenMs':
    case 'maxTokens':
      return undefined;
    default:
      return assertion satisfies never;
  }
}

/**
 * Returns a text by which a provider can recognise the request: the longest part of the last message without a `{{variable}}`.
 * Rules search for this text instead of comparing whole messages, because the test harness may add a marker to any message.
 */
export function promptOf(messages: readonly unknown[]): string {
  // `readCompletion` parses the body of a chat request, and extracts the text of its messages.
  const { text } = readCompletion({ messages: messages.slice(-1) });
  return maxBy(text.split(/\{\{.*?\}\}/), (part) => part.trim().length)?.trim() ?? '';
}

function rulesFor({ model, messages, tools, expect }: ModelCall): readonly ScriptRule[] {
  const target = parseModel(model);
  const providerCondition = target?.kind === 'provider' ? { provider: target.id, model: target.model } : {};
  const when = { ...providerCondition, contains: promptOf(messages) };
  const responses = expect.map((assertion) => responseFor(assertion, tools)).filter((response) => response !== undefined);
  // A spec and its defaults may each demand a part of the text.
  const text = responses
    .flatMap((response) => response.text ?? [])
    .reduce((joined, part) => (joined.includes(part) ? joined : `${joined} ${part}`.trimStart()), '');
  return responses.map((response) => ({ when, ...response, ...(response.text !== undefined && { text }) }));
}

const demandsPart = (assertion: Assertion): boolean => assertion.kind === 'content' && assertion.matcher.contains !== undefined;

/** Calls with one model and prompt get one response, which must contain the parts that any of them demands. */
function withSharedParts(calls: readonly ModelCall[]): readonly ModelCall[] {
  const first = calls.find(({ expect }) => expect.some(demandsPart));
  const parts = calls.flatMap(({ expect }) => expect.filter(demandsPart));
  return calls.map((call) => (call === first ? { ...call, expect: [...new Set([...call.expect, ...parts])] } : call));
}

/** Builds the rules that make the fake providers return what the user's specs and routes expect. Invalid rules are dropped. */
export function expectedResponses({ specs = [], routes }: Cluster): readonly ScriptRule[] {
  const calls = modelCallsInSpecs(specs).filter(({ shouldSucceed }) => shouldSucceed);
  const alike = Object.values(groupBy(calls, ({ model, messages }) => `${model} ${promptOf(messages)}`));
  const specRules = alike.flatMap(withSharedParts).flatMap(rulesFor);
  const routeRules = routes.flatMap(({ expect: { prompt, content } }) => {
    const text = content === undefined ? undefined : textMatching(content);
    return prompt === undefined || text === undefined ? [] : [{ when: { contains: prompt }, text }];
  });
  // One prompt may be part of a longer one, so the rules with the longest prompts come first.
  const promptLength = ({ when }: ScriptRule): number => when?.contains?.length ?? 0;
  return [...specRules, ...routeRules]
    .filter((rule) => scriptSchema.safeParse([rule]).success)
    .toSorted((left, right) => promptLength(right) - promptLength(left));
}
