import { casesOf, groupedBy, isMap } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { Json, TestResult } from '../../model/test-result.js';

export const isSpecCase = ({ cell }: JudgedCase): boolean => cell.check === SPECS_CHECK;

/** The specs of a run by name. The parts of a merged run may have had different files. */
const specsByName = oncePer(
  (view: RunView): ReadonlyMap<string, Spec> =>
    new Map([view, ...(view.vantages ?? [])].flatMap(({ ctx }) => ctx.cluster.specs ?? []).map((spec) => [spec.name, spec])),
);

/** The spec that a test case belongs to; undefined for a test case of another check. */
export const specOf = (testCase: JudgedCase, view: RunView): Spec | undefined =>
  isSpecCase(testCase) ? specsByName(view).get(testCase.cell.part ?? '') : undefined;

export interface SpecCases {
  readonly spec: Spec;
  readonly cases: readonly JudgedCase[];
}

/** The specs that have test cases in this run, in the order of their files. */
export const casesBySpec = oncePer((view: RunView): readonly SpecCases[] => {
  const byName = groupedBy(casesOf(view, SPECS_CHECK), ({ cell }) => cell.part ?? '');
  return [...specsByName(view).values()].flatMap((spec) => {
    const cases = byName.get(spec.name);
    return cases === undefined ? [] : [{ spec, cases }];
  });
});

const isNumberMap = (value: Json | undefined): value is Readonly<Record<string, number>> =>
  isMap(value) && Object.values(value).every((item) => typeof item === 'number');

/** The fields of a spec's result that reports show. A result that any check may give, such as a time-out, lacks some of them. */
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
