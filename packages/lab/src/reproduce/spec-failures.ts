import type { RunView } from 'aisbf-check';
import { hasTrait } from '../user-files/assertion-traits.js';
import type { Assertion, Spec, Step } from '../user-files/spec-calls.js';

export const SPECS_CHECK = 'specs';

export type JudgedCase = RunView['cells'][number];

export interface SpecFailure {
  readonly testCase: JudgedCase;
  readonly spec: Spec;
  /** Both are undefined if the step failed as a whole, for example without a response. */
  readonly step: Step | undefined;
  readonly assertion: Assertion | undefined;
}

export const isSpecCase = ({ cell }: JudgedCase): boolean => cell.check === SPECS_CHECK;

export function specFailureOf({ ctx }: RunView, testCase: JudgedCase): SpecFailure | undefined {
  const { status, data } = testCase.verdict;
  if (status !== 'fail' || !isSpecCase(testCase)) return undefined;
  const spec = ctx.cluster.specs?.find(({ name }) => name === testCase.cell.part);
  if (spec === undefined) return undefined;
  const hasFailed = ({ at }: Assertion): boolean => at.line === data.line && at.column === data.column;
  const step = spec.steps.find(({ expect }) => expect.some(hasFailed));
  return { testCase, spec, step, assertion: step?.expect.find(hasFailed) };
}

/** Whether the node delivered a completion, and the spec rejected what the model had written. */
export const failsOnWords = ({ testCase, assertion }: SpecFailure): boolean =>
  testCase.verdict.code === 'unmet-expectation' && assertion !== undefined && hasTrait(assertion, 'model-output');
