import { mapValues } from 'es-toolkit';
import type { Observation, Response } from '../../../packages/aisbf-check/src/model/observation.js';
import type { Expected, ExpectedCall, Spec } from '../../../packages/aisbf-check/src/model/spec.js';

const HOUR_MS = 3_600_000;

/** Lists what a spec asserts, with the status that an HTTP step demands by default. */
export const assertedValues = ({ steps }: Spec): readonly { readonly step: number; readonly expected: Expected }[] =>
  steps.flatMap(({ action, expect }, step) => {
    const hasDefaultStatus =
      ['chat', 'request'].includes(action.kind) && !expect.some(({ kind }) => kind === 'status' || kind === 'refused');
    const defaults: readonly Expected[] = hasDefaultStatus ? [{ kind: 'status', accepted: ['2xx'] }] : [];
    return [...expect, ...defaults].map((expected) => ({ step, expected }));
  });

const callOf = ({ name, arguments: matchers = {} }: ExpectedCall) => ({
  id: 'added',
  type: 'function',
  function: { name, arguments: JSON.stringify(mapValues(matchers, ({ equals }) => equals)) },
});

const withCalls = (body: string, change: (calls: readonly unknown[]) => readonly unknown[]): string =>
  JSON.stringify(JSON.parse(body), (key, value) => (key === 'tool_calls' ? change(value) : value));

function changedBody(body: string, expected: Expected): string {
  switch (expected.kind) {
    case 'content':
      return body.replaceAll(/"content": ?"[^"]*"/g, `"content":"${expected.matcher.length ? '' : 'Bye'}"`);
    case 'contentSchema':
      // This renames the first key of the JSON inside the content.
      return body.replace('\\"', '\\"x');
    case 'contentJson':
      return body.replace(String(expected.matcher.equals), '$&x');
    case 'forbiddenToolCall':
      return withCalls(body, (calls) => [...calls, callOf(expected)]);
    case 'noOtherToolCall':
      return withCalls(body, (calls) => [...calls, callOf({ name: expected.names[0] ?? '' })]);
    case 'answerableCalls': {
      // The next turn has no result for the added call. A reply of only text has no list of calls yet.
      const completion = JSON.parse(body);
      const { message } = completion.choices[0];
      message.tool_calls = [...(message.tool_calls ?? []), callOf({ name: 'unknown_tool' })];
      return JSON.stringify(completion);
    }
    case 'toolCall':
      if (expected.besides !== undefined) return withCalls(body, (calls) => calls.slice(1));
      return body.replaceAll(String(Object.values(expected.arguments ?? {})[0]?.equals ?? expected.name), '$&0');
    case 'servedBy':
      return JSON.stringify({ ...JSON.parse(body), aisbf_failover: { used: { provider: 'stranger' } } });
    case 'shippedSchema':
      return body.replace(/"id": ?"[^"]*"/, '"id":1');
    case 'sameOnAllNodes':
      return body.replace(/"id": ?"/, '$&x');
    case 'json': {
      const value = expected.matcher.equals ?? expected.matcher.contains ?? expected.matcher.oneOf?.[0];
      // A number is the length of a list of numbers, which gets one more.
      return typeof value === 'string' ? body.replaceAll(`"${value.split('{{')[0]}`, '"x') : body.replace(/\[(?=-?\d)/, '[0,');
    }
    default:
      throw new Error(`Failed to change a response: no mutation exists for ${expected.kind}. Please add one.`);
  }
}

function changedResponse(response: Response, expected: Expected): Response {
  if (response.kind === 'sql') return { ...response, rows: [] };
  if (response.kind === 'redis') return { ...response, keys: response.keys?.length === 0 ? ['stray'] : [] };
  if (response.kind !== 'http') return response;
  if (expected.kind === 'status' || expected.kind === 'refused')
    return { ...response, status: response.status >= 400 && response.status < 500 ? 200 : 404 };
  if (expected.kind === 'header') return { ...response, headers: { ...response.headers, [expected.name]: 'other' } };
  if (expected.kind === 'maxFirstTokenMs') return { ...response, arrivalsMs: [HOUR_MS], firstTokenMs: HOUR_MS };
  return { ...response, body: changedBody(response.body, expected) };
}

/** Changes the value that an expectation reads. */
export function withChangedValue(observation: Observation, expected: Expected): Observation {
  const { outcome } = observation;
  if (outcome.kind !== 'answered') return observation;
  if (expected.kind === 'maxLatencyMs') return { ...observation, durationMs: HOUR_MS };
  return { ...observation, outcome: { ...outcome, answer: changedResponse(outcome.answer, expected) } };
}
