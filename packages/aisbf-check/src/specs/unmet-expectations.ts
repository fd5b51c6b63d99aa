import type { Assertion, SourceLocation, Spec, SpecStep } from '../model/spec.js';
import type { UnmetExpectation } from '../model/spec-result.js';
import { withFields } from '../model/with-fields.js';
import type { SpecResult } from './call-result.js';
import { conditionsIn, type Evaluation } from './expect/mismatch.js';

function keyOf(assertion: Assertion): string {
  if (assertion.kind === 'header') return `headers.${assertion.name}`;
  if (assertion.kind === 'shippedSchema') return 'schema';
  if (assertion.kind === 'noToolCall') return 'toolCall';
  if (assertion.kind === 'forbiddenToolCall') return `toolCall.not.${assertion.name}`;
  if (assertion.kind === 'answerableCalls') return 'toolResults';
  if (assertion.kind === 'noOtherToolCall') return 'toolCall.exactly';
  return 'expression' in assertion ? `${assertion.kind}.${assertion.expression}` : assertion.kind;
}

/** A default and its spec may use the same key, so repeated keys are numbered. */
function namedExpectations({ expect, captures }: SpecStep) {
  const keyed = [
    ...expect.map((assertion) => ({ at: assertion.at, key: keyOf(assertion) })),
    ...captures.map(({ at, name }) => ({ at, key: `capture.${name}` })),
  ];
  return keyed.map(({ at, key }, index) => {
    const earlier = keyed.slice(0, index).filter((other) => other.key === key).length;
    return { at, name: earlier === 0 ? key : `${key} (${earlier + 1})` };
  });
}

function prefixOf({ steps, cleanup }: Spec, step: SpecStep): string {
  if (cleanup.includes(step)) return `cleanup ${cleanup.indexOf(step) + 1} `;
  return steps.length > 1 ? `step ${steps.indexOf(step) + 1} ` : '';
}

/** Adds to a failed result the expectations at which these results failed. Its message has only the first of them. */
export function withUnmetExpectations(
  result: SpecResult,
  spec: Spec,
  step: SpecStep,
  results: readonly SpecResult[],
  evaluations: readonly { readonly at: SourceLocation; readonly evaluation: Evaluation }[] = [],
): SpecResult {
  const added = results
    .filter(({ status }) => status === 'fail')
    .map(({ code, data }): UnmetExpectation => {
      const isHere = ({ at }: { readonly at: SourceLocation }): boolean => at.line === data.line && at.column === data.column;
      const found = namedExpectations(step).find(isHere);
      const conditions = evaluations.filter(isHere).flatMap(({ evaluation }) => conditionsIn(evaluation));
      return {
        expectation: `${prefixOf(spec, step)}${found?.name ?? 'response'}`,
        ...(conditions.length > 0 && { conditions }),
        ...(code === 'too-slow' && { isLate: true }),
      };
    });
  if (added.length === 0) return result;
  return { ...result, data: withFields(result.data, { unmetExpectations: [...(result.data.unmetExpectations ?? []), ...added] }) };
}

/** Returns what one call did not meet. A call without a usable response fails before its expectations are evaluated. */
export function unmetExpectationsOf({ status, code, data }: SpecResult, spec: Spec, step: SpecStep): readonly UnmetExpectation[] {
  if (status !== 'fail') return [];
  if (data.unmetExpectations !== undefined) return data.unmetExpectations;
  const prefix = prefixOf(spec, step);
  if (data.status === undefined || code === 'garbage') return [{ expectation: `${prefix}response` }];
  const key = step.expect.some(({ kind }) => kind === 'refused') ? 'refused' : 'status';
  return [{ expectation: `${prefix}${key}`, status: data.status }];
}
