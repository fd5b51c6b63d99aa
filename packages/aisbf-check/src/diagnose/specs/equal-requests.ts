import { isEqual, omit } from 'es-toolkit';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isJsonObject } from '../../model/json-value.js';
import { memoizePerObject } from '../../model/once.js';
import type { Action, Assertion, Spec } from '../../model/spec.js';
import { specCases, specOfCase } from '../facts/spec-cases.js';
import { assertionsOf, failedAssertionOf } from './wrong-replies.js';

// Two specs may send the same request and differ only in its `model`, which selects the
// route and so the provider. If one passes and the other fails, the provider made the difference. This file finds such specs.

/** Returns what a step sends, except for the model, in a form that can be compared as JSON. */
export function withoutRoute(action: Action): unknown {
  if (action.kind === 'chat') {
    // The model of a chat is in `action.model`, and not among its fields. The fields are sorted, because their order means nothing.
    const sortedFields = Object.entries(action.fields).toSorted(([a], [b]) => a.localeCompare(b, 'en'));
    return [action.path, action.headers, sortedFields];
  }
  // A hand-written `request:` may have the model in its JSON body. Any other step has no model to remove.
  if (action.kind !== 'request' || action.body?.kind !== 'json') return action;
  const json = action.body.value;
  return isJsonObject(json) ? { ...action, body: omit(json, ['model']) } : action;
}

/** Two specs have the same key if all their steps send the same, apart from the model. */
const requestsKeyOf = memoizePerObject(({ steps }: Spec) => {
  const requests = steps.map(({ action }) => withoutRoute(action));
  return JSON.stringify(requests);
});

const testsByRequestsKey = memoizePerObject((view: RunView) =>
  mapByKnownKey(specCases(view), (judged) => {
    const spec = specOfCase(view, judged);
    return spec && requestsKeyOf(spec);
  }),
);

/**
 * True if both specs were expanded from one template, which they show by having the same position in the same file.
 *
 * @example A template with `each: { m: [alpha/m, beta/m] }` is expanded to two specs, one for each model.
 */
export function areFromSameTemplate(a: Spec, b: Spec): boolean {
  const haveSamePosition = a.at.line === b.at.line && a.at.column === b.at.column;
  return a.file === b.file && haveSamePosition;
}

/** True if the spec expects the same thing, at whatever position (`at`) of its file. */
function hasAssertion(spec: Spec, wanted: Assertion): boolean {
  return assertionsOf(spec).some((assertion) => isEqual(omit(assertion, ['at']), omit(wanted, ['at'])));
}

/**
 * Returns the tests that can be compared with a failed test, itself included. They send the same requests to any route, and either have
 * the expectation that it missed or come from the same template.
 *
 * @example A test asks `beta/m` "which bird?" and misses `content: heron`. A test that asks `alpha/m` the same and expects the same is
 * comparable. A test that expects only `finishReason: stop` is not, because it would pass with the wrong reply too.
 */
export function comparableTests(view: RunView, failure: JudgedCase): readonly JudgedCase[] {
  const spec = specOfCase(view, failure);
  if (spec === undefined) return [];
  const missed = failedAssertionOf(view, failure);
  // If the result does not say which expectation was missed, the other spec must have all of them.
  const required = missed === undefined ? assertionsOf(spec) : [missed];
  const isComparable = memoizePerObject((other: Spec): boolean => {
    // Specs from one template are the same test with other values filled in, so their expectations need not be equal.
    if (areFromSameTemplate(spec, other)) return true;
    return required.every((assertion) => hasAssertion(other, assertion));
  });
  const withSameRequests = testsByRequestsKey(view).get(requestsKeyOf(spec)) ?? [];
  return withSameRequests.filter((judged) => {
    const other = specOfCase(view, judged);
    return other !== undefined && isComparable(other);
  });
}
