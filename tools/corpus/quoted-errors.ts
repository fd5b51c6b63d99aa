import type { Finding } from 'aisbf-check';
import type { Assessment, RunView } from 'aisbf-check/runs';
import { countBy, uniq } from 'es-toolkit';
import { errorTextIn, innermostMessage } from '../../packages/aisbf-check/src/contracts/error-message.js';
import { httpResponseOf } from '../../packages/aisbf-check/src/contracts/http-response.js';
import { interpretResponse } from '../../packages/aisbf-check/src/contracts/reading.js';
import { fingerprintOf } from '../../packages/aisbf-check/src/model/fingerprint.js';
import type { Observation } from '../../packages/aisbf-check/src/model/observation.js';
import { renderTerminal } from '../../packages/aisbf-check/src/report/terminal.js';

// The property: if the response that failed a test has an error text or a Location, the first lines of its finding hold it.
// It reads the report as a user does, and shares no code with the comparison.

const FIRST_LINES = 25;
/** A report may leave out the middle of a longer text. */
const HEAD_LENGTH = 60;
const MAX_ERRORS_OF_FINDING = 3;

const STATES = ['shown', 'missing', 'the run passed', 'the run intended it', 'three others are shown'] as const;

/** One distinct error text or Location of a finding's failed tests. A state other than `shown` and `missing` is an exemption. */
export interface QuotedError {
  readonly text: string;
  readonly state: (typeof STATES)[number];
}

/** Drops each word with a digit, because a report may leave out ids, times and addresses. */
export const stableWords = (text: string): string =>
  text
    .split(/[\s/]+/)
    .filter((word) => !/[\d…]/.test(word))
    .join(' ')
    .replace(/[^\p{L}]+/gu, ' ')
    .trim();

export function errorOrLocationOf(observation: Observation | undefined): string | undefined {
  if (observation === undefined) return undefined;
  const { question, outcome } = observation;
  const reading = interpretResponse(question, outcome);
  const http = httpResponseOf(observation);
  if (http === undefined) return outcome.kind === 'unanswered' && reading.author === 'store' ? outcome.message : undefined;
  if (http.status >= 300 && http.status < 400) {
    const path = http.headers['location']?.replace(/^\w+:\/\/[^/]+|\?.*/g, '');
    // A redirect to HTTPS is the same for all paths, so only its scheme must be shown.
    const keepsPath = question.kind === 'http' && path === question.path.split('?')[0];
    return keepsPath && http.headers['location']?.startsWith('https:') ? 'https' : path;
  }
  const isChat = question.kind === 'http' && question.chat !== undefined;
  const hasError = http.status >= 400 || (isChat && (reading.meaning.lastError ?? reading.meaning.streamError) !== undefined);
  return hasError ? innermostMessage(errorTextIn(reading)) : undefined;
}

/** True if a passing test got the same error for the same path and token, or if a built-in request is invalid on purpose. */
function isIntended(view: RunView, observation: Observation): boolean {
  const keyOf = (one: Observation | undefined): string =>
    JSON.stringify(one?.question.kind === 'http' && [one.question.path, one.question.bearer, errorOrLocationOf(one)]);
  if (observation.question.kind !== 'http' || observation.question.step !== undefined) return false;
  const status = httpResponseOf(observation)?.status ?? 0;
  const passed = view.cases.flatMap(({ result }) => (result.status === 'pass' ? result.evidence : []));
  const isInvalid = observation.question.chat === undefined && (status === 400 || status === 422);
  return isInvalid || (status < 500 && passed.some((key) => keyOf(view.responses.get(key)) === keyOf(observation)));
}

function firstLinesOf(report: string, { title }: Finding): string {
  const lines = report.split('\n');
  const start = lines.findIndex((line) => {
    const [, beginning] = /^(?:CRITICAL|ERROR|WARNING) {2}(?:\[[^\]]*\] )?(.+)/.exec(line.replace(/ \(and( \d+.*)?$/, '')) ?? [];
    return beginning !== undefined && title.replace(/\s+/g, ' ').startsWith(beginning);
  });
  return start === -1 ? '' : stableWords(lines.slice(start, start + FIRST_LINES).join(' '));
}

export function quotedErrors({ view, document, causes }: Assessment): readonly QuotedError[] {
  const report = document.exitCode === 0 ? '' : renderTerminal(view, document, { color: false });
  const failed = view.cases.filter(({ result }) => result.status === 'fail');
  return document.findings
    .filter(({ waived }) => waived === null)
    .flatMap((finding) => {
      const responses = failed
        .filter(({ id }) => causes.get(id)?.some((cause) => fingerprintOf(cause) === fingerprintOf(finding)))
        .flatMap(({ result }) => view.responses.get(result.evidence[0] ?? '') ?? []);
      const byText = new Map(responses.map((response) => [stableWords(errorOrLocationOf(response) ?? ''), response]));
      const texts = [...byText].filter(([text]) => text !== '');
      const firstLines = firstLinesOf(report, finding);
      const isShown = (text: string): boolean => firstLines.includes(text.slice(0, HEAD_LENGTH));
      const stateOf = (text: string, response: Observation): QuotedError['state'] => {
        if (isShown(text)) return 'shown';
        if (document.exitCode === 0) return 'the run passed';
        if (isIntended(view, response)) return 'the run intended it';
        const shownCount = uniq(texts.filter(([other]) => isShown(other)).map(([other]) => other.slice(0, HEAD_LENGTH))).length;
        return shownCount >= MAX_ERRORS_OF_FINDING ? 'three others are shown' : 'missing';
      };
      return texts.map(([text, response]) => ({ text: `${finding.id}: ${text}`, state: stateOf(text, response) }));
    });
}

export function quotedErrorsText(errors: readonly QuotedError[]): string {
  const counts = countBy(errors, ({ state }) => state);
  const countsText = STATES.map((state) => `${state} ${counts[state] ?? 0}`).join(', ');
  return `errors of failed tests in the first ${FIRST_LINES} lines of their finding: ${countsText}`;
}
