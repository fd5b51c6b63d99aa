import type { Cluster } from 'aisbf-check/runs';
import { dryRunSpec, parseModel } from 'aisbf-check/runs';
import { groupBy, maxBy, orderBy, takeRightWhile, uniqBy } from 'es-toolkit';
import { previewResponse, readCompletion, type ScriptRule, scriptSchema, textMatching } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { madeUpReplies } from './made-up-replies.js';
import { type ModelCall, modelCallsInSpecs, type Spec } from './spec-calls.js';
import { isReplyVariable, toolResultIn } from './turns.js';

type Condition = NonNullable<ScriptRule['when']>;

const requestSchema = z.looseObject({ model: z.string() });
const textMessageSchema = z.object({ content: z.string() });

/** A variable in JSON may be a value of any type, so its quotes may not be sent. */
const textOfResult = (content: unknown): string =>
  typeof content === 'string' ? content : JSON.stringify(content).replaceAll(/"(\{\{[^"]*?\}\})"/g, '$1');

/**
 * Returns a text by which a provider can recognise the request: the longest part of the last message without a `{{variable}}`.
 * Rules search for this text instead of comparing whole messages, because the test harness may add a marker to any message.
 */
export function promptOf(messages: readonly unknown[]): string {
  const result = toolResultIn(messages.at(-1));
  const text = result === undefined ? readCompletion({ messages: messages.slice(-1) }).text : textOfResult(result.content);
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

const partsOf = (messages: readonly unknown[]): string[] =>
  messages
    .filter((message) => toolResultIn(message) !== undefined || textMessageSchema.safeParse(message).success)
    .map((message) => promptOf([message]))
    .filter(Boolean);

function conditionOf({ model, messages }: ModelCall): Condition {
  return { ...providerOf(model), contains: promptOf(messages), ...(messages.length > 1 && { after: partsOf(messages.slice(0, -1)) }) };
}

/** Of several results in one turn, only those of the called tools are sent. So each may be the last message, and none is certain later. */
function conditionsOfTurn({ model, messages }: ModelCall): readonly Condition[] {
  const isResultAt = (index: number): boolean => toolResultIn(messages[index]) !== undefined;
  const certain = messages.filter((_, index) => !(isResultAt(index) && (isResultAt(index - 1) || isResultAt(index + 1))));
  const results = takeRightWhile(messages, (message) => toolResultIn(message) !== undefined);
  const lastMessages = results.length === 0 ? messages.slice(-1) : results;
  const after = partsOf(certain.filter((message) => !lastMessages.includes(message)));
  // Two turns may end with the same text, such as "ok".
  const { turn } = readCompletion({ messages: messages.map((message) => (typeof message === 'string' ? { role: 'assistant' } : message)) });
  return lastMessages.map((last) => ({ ...providerOf(model), contains: promptOf([last]), after, turn }));
}

function rulesFor(specs: readonly Spec[], routeRules: readonly ScriptRule[]): readonly ScriptRule[] {
  const calls = modelCallsInSpecs(specs)
    .filter(({ shouldSucceed }) => shouldSucceed)
    .flatMap((call) =>
      (call.messages.some(isReplyVariable) ? conditionsOfTurn(call) : [conditionOf(call)]).map((when) => ({ ...call, when })),
    );
  const specRules = Object.values(groupBy(calls, ({ when }) => JSON.stringify(when))).flatMap((alike) =>
    madeUpReplies(alike).map((reply) => ({ when: alike[0]?.when, ...reply })),
  );
  // A later turn that expects nothing must not get the reply to the first turn, whose prompt it holds too.
  const plainTurns = calls.flatMap(({ when }) => (when.turn === undefined ? [] : { when, text: `This is reply ${when.turn}.` }));
  // A node may condense the earlier messages, so the last one must be enough.
  const fallbacks = specRules.flatMap(({ when: { after, turn: _turn, ...when } = {}, ...reply }) =>
    after && when.contains ? { when, ...reply } : [],
  );
  const rules: readonly ScriptRule[] = [...specRules, ...plainTurns, ...routeRules, ...fallbacks];
  // A reply in words must not replace the call that another chat with a similar prompt forces.
  const someForceCall = calls.some(({ forcesCall }) => forcesCall);
  const valid = rules
    .map((rule) => (someForceCall && rule.toolCalls === undefined ? { ...rule, when: { ...rule.when, forcesCall: false } } : rule))
    .filter((rule) => scriptSchema.safeParse([rule]).success);
  // A conversation holds the prompts of its earlier turns, and one prompt may be part of another. So the latest and longest come first.
  const lengthOf = ({ when }: ScriptRule): number => [when?.contains, ...(when?.after ?? [])].join(' ').length;
  return orderBy(
    uniqBy(valid, (rule) => JSON.stringify(rule)),
    [({ when }) => when?.turn ?? 0, lengthOf],
    ['desc', 'desc'],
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
