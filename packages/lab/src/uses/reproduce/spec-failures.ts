import type { Observation, RunView } from 'aisbf-check/runs';
import { droppedPartOf } from 'aisbf-check/runs';
import { hasTrait } from '../../team-files/cluster-file/assertion-traits.js';
import type { Assertion, Spec, Step } from '../../team-files/cluster-file/spec-calls.js';
import { readingOf } from './recorded-response.js';

export const SPECS_CHECK = 'specs';

export type JudgedCase = RunView['cases'][number];

export interface SpecFailure {
  readonly judged: JudgedCase;
  readonly spec: Spec;
  /** Both are undefined if the step failed as a whole, for example without a response. */
  readonly step: Step | undefined;
  readonly assertion: Assertion | undefined;
}

export const isSpecCase = ({ test }: JudgedCase): boolean => test.check === SPECS_CHECK;

export function specFailureOf({ ctx }: RunView, judged: JudgedCase): SpecFailure | undefined {
  const { status, data } = judged.result;
  if (status !== 'fail' || !isSpecCase(judged)) return undefined;
  const spec = ctx.cluster.specs?.find(({ name }) => name === judged.test.part);
  if (spec === undefined) return undefined;
  const hasFailed = ({ at }: Assertion): boolean => at.line === data.line && at.column === data.column;
  const step = spec.steps.find(({ expect }) => expect.some(hasFailed));
  return { judged, spec, step, assertion: step?.expect.find(hasFailed) };
}

/** Returns the test, and each of its failed repeats as a test of its own. */
export const withFailedRepeats = (judged: JudgedCase): readonly JudgedCase[] => [
  judged,
  ...(judged.repeats ?? []).filter(({ status }) => status === 'fail').map((result) => ({ ...judged, result })),
];

/** Whether the same request to the same place both passed and failed. */
export const failsSometimes = ({ attempts, result }: JudgedCase): boolean =>
  result.flaky === true || (attempts !== undefined && attempts.failed > 0 && attempts.failed < attempts.of);

/** Whether the node delivered a completion, and the spec rejected what the model had written. */
export const failsOnWords = ({ judged, assertion }: SpecFailure): boolean =>
  judged.result.code === 'unmet-expectation' && assertion !== undefined && hasTrait(assertion, 'model-output');

/** Whether the spec rejected a part of a response that may depend on the cluster's data. */
export const failsOnData = ({ judged, assertion }: SpecFailure): boolean =>
  judged.result.code === 'unmet-expectation' && ['json', 'body', 'header', 'schema'].includes(assertion?.kind ?? '');

const VARIABLE = /\{\{(?!\s*lbraces\s*\}\})\s*[A-Za-z_]\w*\s*\}\}/;

export const hasVariable = (value: unknown): boolean => VARIABLE.test(JSON.stringify(value));

/** One response cannot decide an expectation that compares nodes, or that needs the schemas or variables of the run. */
export const needsRun = ({ at: _at, ...expected }: Assertion): boolean =>
  ['sameOnAllNodes', 'sameAsRows', 'shippedSchema'].includes(expected.kind) || hasVariable(expected);

export function failsOnTime(view: RunView, judged: JudgedCase): boolean {
  const assertion = specFailureOf(view, judged)?.assertion;
  return judged.result.code === 'too-slow' || (assertion !== undefined && hasTrait(assertion, 'time'));
}

/** Whether a spec was held back because an earlier chat had failed. */
export const isUnsent = (judged: JudgedCase): boolean => isSpecCase(judged) && judged.result.data.because === 'would-trip-cooldown';

export function isFailedChat(observation: Observation): boolean {
  const { question, outcome } = observation;
  const isSentChat = question.kind === 'http' && question.chat !== undefined && outcome.kind !== 'withheld';
  return isSentChat && readingOf(observation).meaning.code !== 'completed';
}

/** Returns the response that alone decided a test case, if there is one. For an unsent spec, that is the chat that failed before it. */
export function decisiveObservation({ record, responses }: RunView, judged: JudgedCase): Observation | undefined {
  const { evidence } = judged.result;
  if (!isUnsent(judged)) return isSpecCase(judged) || evidence.length === 1 ? responses.get(evidence[0] ?? '') : undefined;
  const failedChats = record.observations.filter(isFailedChat);
  return failedChats.find(({ question }) => question.factors.node === judged.test.node) ?? failedChats[0];
}

/** Whether a spec failed because the node did not pass its tools on to the provider. */
export const lostItsTools = (view: RunView, judged: JudgedCase): boolean =>
  ['toolCall', 'answerableCalls'].includes(specFailureOf(view, judged)?.assertion?.kind ?? '') && droppedPartOf(view, [judged]) === 'tools';
