import type { Expected, SourceLocation, Spec } from '../../model/spec.js';
import type { MissedExpectation } from '../../model/spec-result.js';

/** A result names what it missed by its position, so the one expectation needs another than the request. */
export const AT_EXPECTATION: SourceLocation = { line: 2, column: 1, text: '' };

function expectedOf({ kind, value }: MissedExpectation): Expected {
  if (kind === 'finishReason') return { kind, matcher: { not: { equals: value } } };
  return kind === 'toolCall' || kind === 'forbiddenToolCall' ? { kind, name: value } : { kind, limit: Number(value) };
}

/** Returns a relayed request as a spec that fails on the response that made the command fail. */
export function decidingSpec(request: Spec, missed: MissedExpectation | undefined): Spec {
  const expect = missed === undefined ? [] : [{ ...expectedOf(missed), at: AT_EXPECTATION }];
  return { ...request, steps: request.steps.map((step) => ({ ...step, expect })) };
}
