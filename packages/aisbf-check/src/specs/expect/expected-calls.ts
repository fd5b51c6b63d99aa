import type { ToolCall } from '../../contracts/completion-details.js';
import type { ExpectedCall, ExpectedOf, Matcher } from '../../model/spec.js';
import { fillExpression, fillMatcher, fillText, type Variables } from '../variables.js';
import { allOf, type Evaluation, MET, metWithWarning, mismatch, withConditions } from './mismatch.js';
import { evaluateSelected } from './selected-value.js';
import { argumentsOf } from './tool-calls.js';
import { unmetConditions } from './unmet-conditions.js';
import { quote } from './values.js';

const describeCall = (call: ToolCall): string => `a call of ${call.name} with ${quote(argumentsOf(call) ?? call.arguments)}`;

function evaluateArgument(call: ToolCall, template: string, matcher: Matcher, variables: Variables): Evaluation {
  const values = argumentsOf(call) ?? null;
  const expression = fillExpression(template, variables);
  const evaluation = evaluateSelected(`argument ${expression} of ${call.name}`, expression, values, fillMatcher(matcher, variables));
  return evaluation.kind === 'mismatch' ? { ...evaluation, received: `${evaluation.received} in ${quote(values)}` } : evaluation;
}

function evaluateArguments(call: ToolCall, expected: ExpectedCall, variables: Variables): Evaluation {
  const evaluations = Object.entries(expected.arguments ?? {}).map(([template, matcher]) => {
    const test = (part: Matcher): Evaluation => evaluateArgument(call, template, part, variables);
    const evaluation = test(matcher);
    if (evaluation.kind !== 'mismatch') return evaluation;
    const conditions = unmetConditions(matcher, test).map((condition) => `${template} ${condition}`);
    return withConditions(evaluation, conditions);
  });
  return allOf(evaluations);
}

/** Gives each item a call of its own (bipartite matching). An earlier item moves to another call if a later one needs its call. */
function assignCalls(
  items: readonly ExpectedCall[],
  calls: readonly ToolCall[],
  variables: Variables,
): ReadonlyMap<ToolCall, ExpectedCall> {
  const fitting = new Map(items.map((item) => [item, calls.filter((call) => evaluateArguments(call, item, variables).kind === 'met')]));
  const owners = new Map<ToolCall, ExpectedCall>();
  function assign(item: ExpectedCall, tried: Set<ToolCall>): boolean {
    for (const call of fitting.get(item) ?? []) {
      if (tried.has(call)) continue;
      tried.add(call);
      const owner = owners.get(call);
      if (owner !== undefined && !assign(owner, tried)) continue;
      owners.set(call, item);
      return true;
    }
    return false;
  }
  for (const item of items) assign(item, new Set());
  return owners;
}

export function evaluateRequiredCall(allCalls: readonly ToolCall[], expected: ExpectedOf<'toolCall'>, variables: Variables): Evaluation {
  const name = fillText(expected.name, variables);
  const calls = allCalls.filter((call) => call.name === name);
  const items = [...(expected.besides ?? []), expected].filter((item) => fillText(item.name, variables) === name);
  const owners = assignCalls(items, calls, variables);
  const assigned = calls.find((call) => owners.get(call) === expected);
  const closest = assigned ?? calls.find((call) => !owners.has(call));
  if (closest !== undefined) return evaluateArguments(closest, expected, variables);
  return withConditions(mismatch(`another call of ${name}`, `only ${calls.map(describeCall).join(' and ')}`), [
    `another call of ${expected.name}`,
  ]);
}

export function evaluateBan(call: ToolCall, ban: ExpectedCall, variables: Variables): Evaluation {
  if (call.name !== fillText(ban.name, variables)) return MET;
  const unmet = Object.entries(ban.arguments ?? {}).filter(
    ([template, matcher]) => evaluateArgument(call, template, matcher, variables).kind !== 'met',
  );
  if (unmet.length === 0)
    return withConditions(mismatch(`no call of ${call.name}${ban.arguments ? ' with such arguments' : ''}`, describeCall(call)), [
      `no call of ${ban.name}`,
    ]);
  // A misspelt argument or a value of another type would let every call pass. The rules of `not` notice both.
  const negated = allOf(unmet.map(([template, matcher]) => evaluateArgument(call, template, { not: matcher }, variables)));
  return negated.kind === 'mismatch'
    ? metWithWarning(`this may not forbid what you mean, because the call has ${negated.received}`)
    : negated;
}

export function evaluateOtherCalls(calls: readonly ToolCall[], { names }: ExpectedOf<'noOtherToolCall'>, variables: Variables): Evaluation {
  const allowed = names.map((name) => fillText(name, variables));
  const callsOf = (tool: string): readonly ToolCall[] => calls.filter(({ name }) => name === tool);
  const surplusCalls = calls.filter((call) => callsOf(call.name).length > allowed.filter((name) => name === call.name).length);
  const [surplus] = surplusCalls;
  if (surplus === undefined) return MET;
  const { length } = callsOf(surplus.name);
  return withConditions(
    mismatch(`no call other than ${allowed.join(', ')}`, length === 1 ? describeCall(surplus) : `${length} calls of ${surplus.name}`),
    surplusCalls.map(({ name }) => `no further call of ${name}`),
  );
}
