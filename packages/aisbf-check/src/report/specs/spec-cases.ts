import { mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isJsonObject } from '../../model/json-value.js';
import { memoizePerObject } from '../../model/once.js';
import { CONSISTENCY_CHECK, type ShortForm, type SourceLocation, SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { SpecKind } from '../../model/spec-result.js';
import type { Json, TestResult } from '../../model/test-result.js';
import { declaredSpecNameOf, failedKeyOf } from '../../specs/short-forms.js';

// Finds the test that the user declared for each test case, so that a report can group the results and point to a line of the user's file.
// Such a test is a spec, or a "short form": an entry of `routes` or `consistency` in the cluster file, which a built-in check evaluates.

export const isSpecCase = ({ test }: JudgedCase): boolean => test.check === SPECS_CHECK;

/** True for a spec, and for a `consistency` item, which runs as a spec and so has the same kind of result. */
export const hasSpecResult = (judged: JudgedCase): judged is JudgedCase & { readonly result: TestResult<SpecKind> } =>
  isSpecCase(judged) || judged.test.check === CONSISTENCY_CHECK;

/** A run that was merged from several machines (`vantages`) has a cluster for each machine, because their cluster files may differ. */
const clustersOf = (view: RunView) => [view, ...(view.vantages ?? [])].map(({ ctx }) => ctx.cluster);

const specsByName = memoizePerObject((view: RunView): ReadonlyMap<string, Spec> => {
  const specs = clustersOf(view).flatMap((cluster) => cluster.specs ?? []);
  return new Map(specs.map((spec) => [spec.name, spec]));
});

export function specOf(judged: JudgedCase, view: RunView): Spec | undefined {
  if (!isSpecCase(judged)) return undefined;
  return judged.test.part === undefined ? undefined : specsByName(view).get(judged.test.part);
}

const shortFormsByName = memoizePerObject((view: RunView): ReadonlyMap<string, ShortForm> => {
  const shortForms = clustersOf(view).flatMap((cluster) => cluster.shortForms ?? []);
  return new Map(shortForms.map((form) => [form.name, form]));
});

export function specOrShortFormOf(judged: JudgedCase, view: RunView): Spec | ShortForm | undefined {
  if (isSpecCase(judged)) return specOf(judged, view);
  const shortForms = shortFormsByName(view);
  if (shortForms.size === 0) return undefined;
  const name = declaredSpecNameOf(view.ctx.cluster, judged.test);
  return name === undefined ? undefined : shortForms.get(name);
}

export interface SpecCases {
  readonly spec: Spec | ShortForm;
  readonly cases: readonly JudgedCase[];
}

const NO_SPEC = '';

export const casesBySpec = memoizePerObject((view: RunView): readonly SpecCases[] => {
  const all = [...specsByName(view).values(), ...shortFormsByName(view).values()];
  if (all.length === 0) return [];
  const byName = mapByKnownKey(view.cases, (judged) => specOrShortFormOf(judged, view)?.name ?? NO_SPEC);
  return all.flatMap((spec) => {
    const cases = byName.get(spec.name);
    return cases === undefined ? [] : [{ spec, cases }];
  });
});

/** Returns the position of the expectation that failed, or that of the whole test if the result names none. */
export function failureLocationOf(spec: Spec | ShortForm, { test, result }: JudgedCase): SourceLocation {
  const isRoute = 'keys' in spec && test.check !== CONSISTENCY_CHECK;
  if (isRoute) {
    // The result of a route has no position, but names the key that failed.
    const unmetExpectation = result.data['unmet'];
    const failedKey = failedKeyOf(test, unmetExpectation);
    const keyPosition = failedKey === undefined ? undefined : spec.keys[failedKey];
    return keyPosition ?? spec.at;
  }
  const { line, column = 1, sourceLine = '' } = specDataOf(result);
  return !line ? spec.at : { line, column, text: sourceLine };
}

const isNumberMap = (value: Json | undefined): value is Readonly<Record<string, number>> =>
  isJsonObject(value) && Object.values(value).every((item) => typeof item === 'number');

/** Reads the fields that a spec's result has in its `data`. A generic result, such as a time-out, lacks some of them. */
export function specDataOf({ data }: TestResult) {
  const text = (value: unknown) => (typeof value === 'string' ? value : undefined);
  const number = (value: unknown) => (typeof value === 'number' ? value : undefined);
  const { file, line, column, sourceLine, expected, received, latencyMs, convergedAfterMs } = data;
  return {
    file: text(file),
    line: number(line),
    column: number(column),
    sourceLine: text(sourceLine),
    expected: text(expected),
    received: text(received),
    latencyMs: number(latencyMs),
    convergedAfterMs: isNumberMap(convergedAfterMs) ? convergedAfterMs : undefined,
  };
}
