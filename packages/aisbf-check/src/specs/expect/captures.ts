import { jsonIn, tryCapture } from '../../contracts/captured-value.js';
import { patternSource, SlowPatternError } from '../../contracts/user-pattern.js';
import { toJson } from '../../engine/json.js';
import { absenceOf } from '../../engine/missing-fields.js';
import type { Response } from '../../model/observation.js';
import { type Capture, selectionName } from '../../model/spec.js';
import { type Evaluation, metWithWarning, mismatch, undecided } from './mismatch.js';

function describeSource(from: Capture['from']): string {
  if (from.kind === 'json') return selectionName(from.expression);
  return from.kind === 'header' ? `the header ${from.name}` : `the ${from.kind}`;
}

/** Tests that a response has the value that a step captures. No message quotes the response, because the value may be a secret. */
export function evaluateCapture({ name, from }: Capture, response: Response, hasValue: boolean): Evaluation {
  const absence = from.kind === 'json' ? absenceOf(from.expression, toJson(jsonIn(response))) : undefined;
  if (hasValue) return metWithWarning(absence?.kind === 'field' ? `the capture ${name} finds ${absence.text}` : undefined);
  const value = tryCapture(from, response);
  if (value instanceof SlowPatternError) return undecided(value.message, 'slow-pattern');
  const wanted = from.pattern === undefined ? 'a value of' : `a match of /${patternSource(from.pattern)}/ in`;
  const none = /^\/.+\/i?$/.test(from.pattern ?? '') ? 'none (the slashes count as part of the pattern)' : 'none';
  return mismatch(`${wanted} ${describeSource(from)} to capture as ${name}`, absence?.isMisspelt ? absence.text : none);
}
