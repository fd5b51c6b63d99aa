import { groupedBy, isMap } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { type ShortForm, type SourceLocation, SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { Json, TestResult } from '../../model/test-result.js';
import { declaredSpecNameOf, failedKeyOf } from '../../specs/short-forms.js';

export const isSpecCase = ({ cell }: JudgedCase): boolean => cell.check === SPECS_CHECK;

/** Indexes the specs of a run by name. Each vantage point of a merged run may have had different spec files. */
const specsByName = oncePer(
  (view: RunView): ReadonlyMap<string, Spec> =>
    new Map([view, ...(view.vantages ?? [])].flatMap(({ ctx }) => ctx.cluster.specs ?? []).map((spec) => [spec.name, spec])),
);

/** Returns the spec that a test case belongs to, or undefined for a test case of another check. */
export const specOf = (testCase: JudgedCase, view: RunView): Spec | undefined =>
  isSpecCase(testCase) ? specsByName(view).get(testCase.cell.part ?? '') : undefined;

/** A short form is a route or consistency item of the cluster file. Reports show it like a spec. */
const shortFormsByName = oncePer(
  (view: RunView): ReadonlyMap<string, ShortForm> =>
    new Map([view, ...(view.vantages ?? [])].flatMap(({ ctx }) => ctx.cluster.shortForms ?? []).map((form) => [form.name, form])),
);

/** Returns the spec, route or consistency item that a test case belongs to, if the record says where it is written. */
export function specOrShortFormOf(testCase: JudgedCase, view: RunView): Spec | ShortForm | undefined {
  if (isSpecCase(testCase)) return specOf(testCase, view);
  const shortForms = shortFormsByName(view);
  return shortForms.size === 0 ? undefined : shortForms.get(declaredSpecNameOf(view.ctx.cluster, testCase.cell) ?? '');
}

export interface SpecCases {
  readonly spec: Spec | ShortForm;
  readonly cases: readonly JudgedCase[];
}

/** Returns each spec that has test cases in this run, with those test cases. Specs come in file order, followed by the short forms. */
export const casesBySpec = oncePer((view: RunView): readonly SpecCases[] => {
  const all = [...specsByName(view).values(), ...shortFormsByName(view).values()];
  const byName = groupedBy(all.length === 0 ? [] : view.cells, (testCase) => specOrShortFormOf(testCase, view)?.name ?? '');
  return all.flatMap((spec) => {
    const cases = byName.get(spec.name);
    return cases === undefined ? [] : [{ spec, cases }];
  });
});

/** Returns the position of the expectation that a test did not meet, or else that of its spec. */
export function failedAt(spec: Spec | ShortForm, { cell, verdict }: JudgedCase): SourceLocation {
  if ('keys' in spec) return spec.keys[failedKeyOf(cell, verdict.data['unmet']) ?? ''] ?? spec.at;
  const { line, column = 1, sourceLine = '' } = specDataOf(verdict);
  return line === undefined ? spec.at : { line, column, text: sourceLine };
}

const isNumberMap = (value: Json | undefined): value is Readonly<Record<string, number>> =>
  isMap(value) && Object.values(value).every((item) => typeof item === 'number');

/** Reads the fields that reports show from the data of a spec's result. A generic result, such as a time-out, lacks some of them. */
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
