import type { Cluster } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { maxBy } from 'es-toolkit';
import { set } from 'es-toolkit/compat';
import { readCompletion, type ScriptRule, scriptSchema } from 'fake-aisbf/upstreams';
import { type JsonValue, type Matcher, textMatching, valueMatching, valueOfSchema } from './samples.js';
import { type Assertion, type ModelCall, specCalls } from './spec-calls.js';

const EMBEDDING_SIZE = /^length\(data\[\d+\]\.embedding\)$/;
const FIELD_PATH = /^\w+(\.\w+|\[\d{1,2}\])*$/;

function argumentsMatching(matchers: Readonly<Record<string, Matcher>> = {}): Record<string, JsonValue> {
  const values: Record<string, JsonValue> = {};
  for (const [expression, matcher] of Object.entries(matchers)) {
    if (FIELD_PATH.test(expression)) set(values, expression, valueMatching(matcher) ?? null);
  }
  return values;
}

function responseFor(assertion: Assertion): ScriptRule | undefined {
  if (assertion.kind === 'toolCall') return { toolCall: { name: assertion.name, arguments: argumentsMatching(assertion.arguments) } };
  if (assertion.kind === 'contentSchema') return { json: valueOfSchema(assertion.schema) };
  const value = 'matcher' in assertion ? valueMatching(assertion.matcher) : undefined;
  if (assertion.kind === 'content' && typeof value === 'string') return { text: value };
  const isEmbeddingSize = assertion.kind === 'json' && EMBEDDING_SIZE.test(assertion.expression);
  return isEmbeddingSize && typeof value === 'number' ? { embedding: { size: value } } : undefined;
}

/** Returns the longest part of the last message that has no variable. The checker may add its marker before or after any message. */
function promptOf(messages: readonly unknown[]): string {
  const { text } = readCompletion({ messages: messages.slice(-1) });
  return maxBy(text.split(/\{\{.*?\}\}/), (part) => part.trim().length)?.trim() ?? '';
}

function rulesFor({ model, messages, expect }: ModelCall): readonly ScriptRule[] {
  const target = parseModel(model);
  const when = { ...(target?.kind === 'provider' ? { provider: target.id, model: target.model } : {}), contains: promptOf(messages) };
  return expect.flatMap((assertion) => responseFor(assertion) ?? []).map((response) => ({ when, ...response }));
}

/** Builds a script for the fake providers that returns what the specs and routes expect, wherever an expectation implies a response. */
export function expectedResponses({ specs = [], routes }: Cluster): readonly ScriptRule[] {
  const specRules = specCalls(specs).flatMap((call) => (call.shouldSucceed ? rulesFor(call) : []));
  const routeRules = routes.flatMap(({ expect: { prompt, content } }) => {
    const text = content === undefined ? undefined : textMatching(content);
    return prompt === undefined || text === undefined ? [] : [{ when: { contains: prompt }, text }];
  });
  // A prompt may be part of a longer one, whose rule must then come first.
  const promptLength = ({ when }: ScriptRule): number => when?.contains?.length ?? 0;
  return [...specRules, ...routeRules]
    .filter((rule) => scriptSchema.safeParse([rule]).success)
    .toSorted((left, right) => promptLength(right) - promptLength(left));
}
