import { mapValues, omit, pick } from 'es-toolkit';
import { errorTextIn, innermostMessage } from '../../contracts/error-message.js';
import { interpretResponse } from '../../contracts/reading.js';
import { warningsIn } from '../../diagnose/specs/unclear-specs.js';
import { withoutResponse } from '../../engine/without-response.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failureText } from '../../model/failure-text.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Observation } from '../../model/observation.js';
import type { Spec } from '../../model/spec.js';
import type { Json, ResultData, TestResult } from '../../model/test-result.js';
import { specOf } from '../../report/specs/spec-cases.js';
import { nameOrRemoved, type PublicFacts } from './public-facts.js';
import { shareableError } from './shareable-error.js';
import { describeShareableResponse, shareableMismatch } from './shareable-mismatch.js';
import { SHAREABLE_WARNING } from './shareable-record.js';

/** These fields of a result's data hold one of our own codes, or a key of the cluster file. */
const CODES = ['class', 'because', 'refusal', 'by', 'meaning', 'kind', 'unmet', 'allow', 'declare', 'missingSetting', 'setting', 'trouble'];
const LEFT_OUT = ['sourceLine', 'expectedJson', 'receivedJson', 'warnings', 'unmetExpectations', 'memberErrors', 'lastError'];

export interface ShareableRun {
  /** The run, judged again from its shareable record. */
  readonly view: RunView;
  readonly facts: PublicFacts;
  /** Returns the key that a request has in the shareable record. */
  readonly keyOf: (key: string) => string;
}

/** Numbers are counts, sizes and times. A text stays only if it is a name. */
function shareableValue(value: Json, facts: PublicFacts): Json {
  if (typeof value === 'string') return nameOrRemoved(value, facts);
  if (isJsonList(value)) return value.map((item) => shareableValue(item, facts));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => (facts.isName(key) ? [[key, shareableValue(item, facts)]] : [])),
  );
}

/** The conditions of a matcher are as the spec wrote them. Others, such as those of a schema, may name a field of the response. */
const HAS_MATCHER = /^(?:(?:step|cleanup) \d+ )?(?:(?:content|body|finishReason|rows|keys|ttl)(?: |$)|(?:json|contentJson|headers)\.)/;

function shareableData(result: TestResult, facts: PublicFacts): ResultData {
  const { unmetExpectations, memberErrors, lastError } = result.data;
  const warnings = warningsIn(result).map((warning) => ({ ...warning, message: SHAREABLE_WARNING }));
  const errorOf = (error: Json): string => innermostMessage(shareableError(String(error), facts));
  return {
    ...mapValues(omit(result.data, LEFT_OUT), (value, key) =>
      value === undefined || CODES.includes(String(key)) ? value : shareableValue(value, facts),
    ),
    ...(warnings.length > 0 && { warnings }),
    ...(typeof lastError === 'string' && { lastError: shareableError(lastError, facts) }),
    ...(isJsonObject(memberErrors) && { memberErrors: mapValues(memberErrors, errorOf) }),
    ...(isJsonList(unmetExpectations) && {
      unmetExpectations: unmetExpectations
        .filter(isJsonObject)
        .map((unmet) =>
          pick(unmet, ['expectation', 'status', 'isLate', ...(HAS_MATCHER.test(String(unmet['expectation'])) ? ['conditions'] : [])]),
        ),
    }),
  };
}

function reasonOf({ status, code, data }: TestResult, observation: Observation | undefined): string {
  if (status === 'pass') return 'every expectation is met';
  const kind = failureText(code === 'inconclusive' && typeof data.because === 'string' ? data.because : code);
  if (observation === undefined) return kind;
  const { question, outcome } = observation;
  if (outcome.kind !== 'answered') return withoutResponse(question, outcome)?.reason ?? kind;
  const reading = interpretResponse(question, outcome);
  const isError = (reading.status ?? 0) >= 400 || (reading.meaning.lastError ?? reading.meaning.streamError) !== undefined;
  return `${kind}: ${isError ? `${reading.status}: ${innermostMessage(errorTextIn(reading))}` : describeShareableResponse(observation)}`;
}

function shareableResult(result: TestResult, spec: Spec | undefined, { view, facts, keyOf }: ShareableRun): TestResult {
  const evidence = result.evidence.map(keyOf);
  const observation = view.seen.get(evidence[0] ?? '');
  const common = { ...pick(result, ['status', 'code', 'flaky', 'factors']), evidence, data: shareableData(result, facts) };
  if (spec === undefined || result.status !== 'fail') return { ...common, reason: reasonOf(result, observation) };
  const { expected, received } = shareableMismatch(view.ctx, spec, result, observation);
  return { ...common, reason: `expected ${expected}, got ${received}`, data: { ...common.data, expected, received } };
}

/**
 * Returns a test case with its original result, in words that come only from the shareable record.
 * @param again the same test case, judged from that record
 */
export function shareableCase(original: JudgedCase, again: JudgedCase | undefined, run: ShareableRun): JudgedCase {
  const spec = specOf(original, run.view);
  const choose = (result: TestResult, other: TestResult | undefined): TestResult => {
    const isSame = other?.status === result.status && other.code === result.code && other.data.because === result.data.because;
    // A spec that was evaluated on a stand-in would describe the stand-in.
    const wasSkipped = result.status === 'not-evaluated' || result.status === 'not-applicable';
    return isSame && (spec === undefined || wasSkipped) ? other : shareableResult(result, spec, run);
  };
  return {
    ...pick(original, ['id', 'cell', 'factors', 'basis', 'attempts']),
    verdict: choose(original.verdict, again?.verdict),
    ...(original.repeats && { repeats: original.repeats.map((repeat, index) => choose(repeat, again?.repeats?.[index])) }),
  };
}
