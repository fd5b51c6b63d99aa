import { isEqual, omit, pick } from 'es-toolkit';
import { capturedValue } from '../contracts/captured-value.js';
import type { BeforeRedaction, RecordedOutcome } from '../model/before-redaction.js';
import { digest } from '../model/key.js';
import type { Response } from '../model/observation.js';
import type { Assertion, SpecStep } from '../model/spec.js';
import { type ExpectedOfResponse, evaluate, isOfResponse, type Observed } from './expect/evaluate.js';
import { forcedCallDefectOf } from './expect/forced-call.js';
import { type Evaluation, MET, mismatch, undecided, withConditions } from './expect/mismatch.js';
import { type Variables, variablesIn } from './variables.js';

/** A spec cannot hold a token of the cluster file, so it names one as `${NAME}`. Only the redacted response has that name. */
const namesSecret = (assertion: Assertion, secretNames: readonly string[]): boolean =>
  secretNames.some((name) => JSON.stringify(omit(assertion, ['at'])).includes(name));

/** Drops every text that may quote the response. */
function outcomeOf(evaluation: Evaluation): RecordedOutcome {
  if (evaluation.kind === 'mismatch') return pick(evaluation, ['kind', 'expected', 'conditions']);
  return evaluation.kind === 'met' && evaluation.warning !== undefined ? { kind: 'met', hasWarning: true } : { kind: evaluation.kind };
}

const defectIn = ({ request, response }: Observed) =>
  request.kind === 'http' && response.kind === 'http' ? forcedCallDefectOf(request, response) : undefined;

/** Returns the real outcome of each expectation that the redacted response would decide differently. */
export function changedOutcomes(
  step: SpecStep,
  real: Observed,
  redacted: Observed,
  secretNames: readonly string[],
): BeforeRedaction['outcomes'] {
  if (isEqual(real.response, redacted.response) && isEqual(real.variables, redacted.variables)) return {};
  const outcomes: Record<string, RecordedOutcome> = {};
  for (const [index, assertion] of step.expect.entries()) {
    if (!isOfResponse(assertion) || namesSecret(assertion, secretNames)) continue;
    const outcome = outcomeOf(evaluate(assertion, real));
    const redactedOutcome = outcomeOf(evaluate(assertion, redacted));
    const usesSecret = variablesIn(omit(assertion, ['at'])).some((name) => !isEqual(real.variables[name], redacted.variables[name]));
    if (outcome.kind === 'mismatch' && usesSecret) {
      // The expected value would quote the secret.
      if (redactedOutcome.kind !== 'mismatch' || !isEqual(outcome.conditions, redactedOutcome.conditions))
        outcomes[index] = { ...outcome, expected: `this ${assertion.kind} expectation to be met` };
    } else if (!isEqual(outcome, redactedOutcome)) outcomes[index] = outcome;
  }
  const defect = defectIn(real);
  if (defect !== undefined && defect !== defectIn(redacted)) outcomes[defect] = { kind: 'mismatch', expected: 'the forced call' };
  return outcomes;
}

/** Evaluates an expectation, unless the run recorded its outcome on the real response. */
export function evaluateOrRecall(expected: ExpectedOfResponse, observed: Observed, recorded: RecordedOutcome | undefined): Evaluation {
  const isCutOff = observed.response.kind === 'http' && observed.response.truncated;
  const value = `a value that is not shown because it ${isCutOff ? 'is too long or ' : ''}may hold a secret`;
  switch (recorded?.kind) {
    case undefined:
      return evaluate(expected, observed);
    case 'met':
      return recorded.hasWarning ? { kind: 'met', warning: `this may not test what you mean on ${value}` } : MET;
    case 'mismatch':
      return withConditions(mismatch(recorded.expected, value), recorded.conditions ?? []);
    case 'undecided':
      return undecided(`the expectation cannot be evaluated on ${value}`);
  }
}

/** A missing value is null. */
export const capturesOf = ({ captures }: SpecStep, response: Response, recorded?: BeforeRedaction): Variables => ({
  ...Object.fromEntries(captures.map(({ name, from }) => [name, capturedValue(from, response)])),
  ...recorded?.captures,
});

/** Names the recorded capture that holds the real value of a `sameOnAllNodes` expression. */
export const comparedValueName = (expression: string): string => `sameOnAllNodes ${digest(expression)}`;
