import { pick } from 'es-toolkit';
import get from 'es-toolkit/compat/get';
import set from 'es-toolkit/compat/set';
import { type JsonValue, mergeSchemas, type ScriptRule, textMatching, valueOfSchema } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { type Matcher, valueMatching } from './samples.js';
import { type Assertion, type ExpectedCall, likelyCalls, type ModelCall, requiredCalls } from './spec-calls.js';

/** Matches `length(data[0].embedding)` and `data[].length(embedding)`. */
const EMBEDDING_SIZE = /^(length\(data\[-?\d+\]\.embedding\)|data\[(\*|-?\d*)\]\.length\(embedding\))$/;
const EMBEDDING = /^data\[-?\d+\]\.embedding$/;
const CONTENT = 'choices[0].message.content';
/** Matches a JSON query that only names a field, such as `address.lines[0]`. */
const FIELD_PATH = /^(\w+|\[\d{1,2}\])(\.\w+|\[\d{1,2}\])*$/;

const toolSchema = z.object({
  function: z.object({
    name: z.string(),
    parameters: z
      .looseObject({ properties: z.record(z.string(), z.unknown()), required: z.array(z.string()).default([]) })
      .catch({ properties: {}, required: [] }),
  }),
});
const fieldsSchema = z.record(z.string(), z.json()).catch({});

const offeredTools = (tools: readonly unknown[]) => tools.flatMap((tool) => toolSchema.safeParse(tool).data?.function ?? []);

/** Sets the fields that the matchers name. Where two name one field, the first wins. */
function withFields(sample: JsonValue, matchers: readonly (readonly [string, Matcher])[]): JsonValue {
  const root = { value: structuredClone(sample) };
  for (const [expression, matcher] of matchers.toReversed()) {
    const counted = /^length\((.+)\)$/.exec(expression)?.[1];
    const field = counted ?? expression;
    if (matcher.exists === false || (field !== '@' && !FIELD_PATH.test(field))) continue;
    const path = field === '@' ? 'value' : `value.${field}`.replace('.[', '[');
    const current = z.json().optional().parse(get(root, path));
    set(
      root,
      path,
      matcher.equals === null ? null : (valueMatching(counted ? { length: matcher } : matcher, current) ?? current ?? 'text'),
    );
  }
  return root.value;
}

function madeUpCall({ name, arguments: matchers = {} }: ExpectedCall, tools: readonly unknown[]) {
  const parameters = offeredTools(tools).find((tool) => tool.name === name)?.parameters;
  const named = Object.entries(matchers).flatMap(([expression, { exists }]) => (exists === false ? [] : (expression.match(/\w+/g) ?? [])));
  const sample = pick(fieldsSchema.parse(valueOfSchema(parameters)), [...(parameters?.required ?? []), ...named]);
  return { name, arguments: fieldsSchema.parse(withFields(sample, Object.entries(matchers))) };
}

/** A step that reads the calls without naming one gets a call of its first tool. */
function callsNeededBy({ expect, captures, tools }: ModelCall): readonly ExpectedCall[] {
  const required = likelyCalls(expect);
  const readsCalls =
    expect.some((assertion) => assertion.kind === 'finishReason' && assertion.matcher.equals === 'tool_calls') ||
    captures.some(({ from }) => from.kind === 'json' && from.expression.includes('tool_calls'));
  return required.length === 0 && readsCalls ? offeredTools(tools).slice(0, 1) : required;
}

/** A rule fits only a chat that offers its tools, so each gets one. The most demanding comes first, because it may do for the others. */
function callReplies(calls: readonly ModelCall[]): readonly ScriptRule[] {
  const demandOf = ({ expect }: ModelCall): number =>
    requiredCalls(expect).flatMap((call) => [call.name, ...Object.keys(call.arguments ?? {})]).length;
  return calls
    .toSorted((left, right) => demandOf(right) - demandOf(left))
    .flatMap((call) => {
      const toolCalls = callsNeededBy(call).map((needed) => madeUpCall(needed, call.tools));
      return toolCalls.length === 0 ? [] : { ...textReply([call]), toolCalls };
    });
}

function jsonReply(assertions: readonly Assertion[]): ScriptRule | undefined {
  const schemas = assertions.filter((assertion) => assertion.kind === 'contentSchema').map(({ schema }) => schema);
  const fields = assertions
    .filter((assertion) => assertion.kind === 'contentJson')
    .map(({ expression, matcher }) => [expression, matcher] as const);
  if (schemas.length + fields.length === 0) return undefined;
  return { json: withFields(valueOfSchema(mergeSchemas(schemas)), fields) ?? {} };
}

function textMatchersOf({ expect, captures }: ModelCall): readonly Matcher[] {
  const readsText = (part: { readonly kind: string; readonly expression?: string }): boolean =>
    part.kind === 'content' || (part.kind === 'json' && part.expression === CONTENT);
  return [
    ...expect.flatMap((assertion) => (readsText(assertion) && 'matcher' in assertion ? assertion.matcher : [])),
    ...captures.flatMap(({ from }) => (readsText(from) && from.pattern !== undefined ? { matches: from.pattern } : [])),
  ];
}

function textReply(calls: readonly ModelCall[]): ScriptRule | undefined {
  const matchers = calls.flatMap(textMatchersOf);
  const whole = matchers.map(({ equals, oneOf }) => equals ?? oneOf?.[0]).find((text) => typeof text === 'string');
  if (whole !== undefined) return { text: whole };
  const parts = [
    ...matchers.flatMap(({ matches }) => (matches && textMatching(matches)) ?? []),
    ...matchers.flatMap(({ contains }) => [contains ?? []].flat().map(String)),
  ];
  const text = parts.reduce((joined, part) => (joined.includes(part) ? joined : `${joined} ${part}`.trimStart()), '');
  return text === '' ? undefined : { text };
}

function embeddingSizeIn(assertion: Assertion): readonly number[] {
  if (assertion.kind !== 'json') return [];
  const { expression, matcher } = assertion;
  const ofSize = EMBEDDING_SIZE.test(expression) ? matcher : EMBEDDING.test(expression) && matcher.length;
  return ofSize ? [valueMatching(ofSize)].flat().filter((size) => typeof size === 'number') : [];
}

/** Makes up the replies to requests that a provider cannot tell apart, so that they meet the expectations of all of them. */
export function madeUpReplies(calls: readonly ModelCall[]): readonly ScriptRule[] {
  const assertions = calls.flatMap(({ expect }) => expect);
  const [size] = assertions.flatMap(embeddingSizeIn);
  const content = jsonReply(assertions) ?? textReply(calls);
  return [...callReplies(calls), ...(content ? [content] : []), ...(size === undefined ? [] : [{ embedding: { size } }])];
}
