import type { Cluster } from 'aisbf-check/runs';
import { dryRunSpec, parseModel } from 'aisbf-check/runs';
import { groupBy, maxBy, orderBy, uniqBy } from 'es-toolkit';
import { previewResponse, readCompletion, type ScriptRule, scriptSchema } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { madeUpReplies } from './made-up-replies.js';
import { textMatching } from './samples.js';
import { type ModelCall, modelCallsInSpecs, type Spec } from './spec-calls.js';

type Condition = NonNullable<ScriptRule['when']>;

const requestSchema = z.looseObject({ model: z.string() });
const textMessageSchema = z.object({ content: z.string() });

/**
 * Returns a text by which a provider can recognise the request: the longest part of the last message without a `{{variable}}`.
 * Rules search for this text instead of comparing whole messages, because the test harness may add a marker to any message.
 */
export function promptOf(messages: readonly unknown[]): string {
  const { text } = readCompletion({ messages: messages.slice(-1) });
  return maxBy(text.split(/\{\{.*?\}\}/), (part) => part.trim().length)?.trim() ?? '';
}

function providerOf(model: string): { readonly provider?: string; readonly model?: string } {
  const target = parseModel(model);
  return target?.kind === 'provider' ? { provider: target.id, model: target.model } : {};
}

/** Returns what the fake providers would respond to the body of a spec's request. */
export function previewOf(script: readonly ScriptRule[], body: unknown): object | undefined {
  const request = requestSchema.safeParse(body).data;
  if (request === undefined) return undefined;
  const { provider = 'a provider', model = 'model' } = providerOf(request.model);
  return previewResponse(script, provider, { ...request, model });
}

function conditionOf({ model, messages }: ModelCall): Condition {
  const earlier = messages.slice(0, -1).filter((message) => textMessageSchema.safeParse(message).success);
  const after = earlier.map((message) => promptOf([message])).filter(Boolean);
  return { ...providerOf(model), contains: promptOf(messages), ...(messages.length > 1 && { after }) };
}

function rulesFor(specs: readonly Spec[], routeRules: readonly ScriptRule[]): readonly ScriptRule[] {
  const calls = modelCallsInSpecs(specs).filter(({ shouldSucceed }) => shouldSucceed);
  const specRules = Object.values(groupBy(calls, (call) => JSON.stringify(conditionOf(call)))).flatMap((alike) =>
    madeUpReplies(alike).map((reply) => ({ when: alike[0] && conditionOf(alike[0]), ...reply })),
  );
  // A node may condense the earlier messages, so the last one must be enough.
  const fallbacks = specRules.flatMap(({ when: { after, ...when } = {}, ...reply }) => (after && when.contains ? { when, ...reply } : []));
  const valid = [...specRules, ...routeRules, ...fallbacks].filter((rule) => scriptSchema.safeParse([rule]).success);
  // A conversation holds the prompts of its earlier turns, and one prompt may be part of another. So the longest come first.
  const lengthOf = ({ when }: ScriptRule): number => [when?.contains, ...(when?.after ?? [])].join(' ').length;
  return orderBy(
    uniqBy(valid, (rule) => JSON.stringify(rule)),
    [lengthOf],
    ['desc'],
  );
}

const countCapturingSteps = ({ steps }: Spec): number =>
  steps.filter(({ captures, effect }) => effect === 'spends' && captures.length > 0).length;

/** Builds the rules that make the fake providers return what the user's specs and routes expect. Invalid rules are dropped. */
export function expectedResponses({ specs = [], routes }: Cluster): readonly ScriptRule[] {
  const routeRules = routes.flatMap(({ expect: { prompt, content } }) => {
    const text = content === undefined ? undefined : textMatching(content);
    return prompt === undefined || text === undefined ? [] : [{ when: { contains: prompt }, text }];
  });
  let rules: readonly ScriptRule[] = [];
  const withCapturedValues = (spec: Spec): Spec => {
    const respond = (body: unknown) => (countCapturingSteps(spec) > 0 ? previewOf(rules, body) : undefined);
    return { ...spec, steps: dryRunSpec(spec, respond).map(({ step }) => step) };
  };
  // A step may expect what an earlier one captured from a made-up response. Each round settles one more of them.
  const rounds = Math.max(0, ...specs.map(countCapturingSteps));
  for (let round = 0; round <= rounds; round += 1) rules = rulesFor(specs.map(withCapturedValues), routeRules);
  return rules;
}
