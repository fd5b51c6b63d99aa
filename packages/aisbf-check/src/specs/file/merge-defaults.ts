import { omit } from 'es-toolkit';
import type { Assertion, Matcher } from '../../model/spec.js';
import { conditionsOf } from '../expect/matchers.js';

/** Returns the conditions of a default that the step does not state itself, or undefined if none is left. */
function remainingConditions(inherited: Matcher, own: Matcher): Matcher | undefined {
  const length = inherited.length && own.length && remainingConditions(inherited.length, own.length);
  // The conditions below `not` are one statement, which would forbid more if it lost a part.
  const not = inherited.not && own.not && remainingConditions(inherited.not, own.not) && inherited.not;
  const remaining = { ...omit(inherited, conditionsOf(own)), ...(length && { length }), ...(not && { not }) };
  return conditionsOf(remaining).length === 0 ? undefined : remaining;
}

/** Names what an assertion is about. Only an assertion about the same subject can override a default. */
function subjectOf(assertion: Assertion): string {
  if (assertion.kind === 'refused') return 'status';
  if ('expression' in assertion) return `${assertion.kind} ${assertion.expression}`;
  if ('schema' in assertion) return `${assertion.kind} ${JSON.stringify(assertion.schema)}`;
  return 'name' in assertion ? `${assertion.kind} ${assertion.name}` : assertion.kind;
}

/** Returns true if no answer can have the call and keep to the ban. */
function rulesOut(ban: Assertion, call: Assertion): boolean {
  if (call.kind !== 'toolCall') return false;
  if (ban.kind === 'noOtherToolCall') return !ban.names.includes(call.name);
  return ban.kind === 'noToolCall' || (ban.kind === 'forbiddenToolCall' && ban.name === call.name && ban.arguments === undefined);
}

function remainingOf(inherited: Assertion, own: Assertion): Assertion | undefined {
  if (rulesOut(inherited, own) || rulesOut(own, inherited)) return undefined;
  if (inherited.kind === 'forbiddenToolCall' || subjectOf(inherited) !== subjectOf(own)) return inherited;
  if (inherited.kind === 'toolCall' && own.kind === 'toolCall') {
    const entries = Object.entries(inherited.arguments ?? {}).flatMap(([expression, matcher]) => {
      const remaining = remainingConditions(matcher, own.arguments?.[expression] ?? {});
      return remaining === undefined ? [] : [[expression, remaining] as const];
    });
    return entries.length === 0 ? undefined : { ...inherited, arguments: Object.fromEntries(entries) };
  }
  if (!('matcher' in inherited && 'matcher' in own)) return undefined;
  const matcher = remainingConditions(inherited.matcher, own.matcher);
  return matcher && { ...inherited, matcher };
}

/** Adds the defaults to the assertions of a step. Both hold, except where the step states the same condition, status or limit. */
export const withDefaults = (own: readonly Assertion[], defaults: readonly Assertion[]): readonly Assertion[] => [
  ...own,
  ...own.reduce((left, assertion) => left.flatMap((inherited) => remainingOf(inherited, assertion) ?? []), defaults),
];
