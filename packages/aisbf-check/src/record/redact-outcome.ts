import { mapValues } from 'es-toolkit';
import { maybeJson } from '../contracts/http-response.js';
import type { HttpResponse, Outcome, Response, SqlResponse, StoreWatch } from '../model/observation.js';
import { BODY_CAP, capBody } from './body-cap.js';
import type { Redactor } from './redact.js';

/**
 * What is judged as a whole is kept as a whole: JSON and streams of a successful response. Of pages and of errors, which may repeat what was sent, the
 * beginning says enough. The runner's own limit holds for all.
 */
const isKeptWhole = ({ status, headers: { 'content-type': type = '' } }: HttpResponse): boolean =>
  status === 200 && (maybeJson(type) || type.startsWith('text/event-stream'));

function httpResponse(response: HttpResponse, redactor: Redactor): HttpResponse {
  // Redacted before it is cut: half a token must not stay behind at the edge.
  const body = capBody(redactor.text(response.body), isKeptWhole(response) ? Number.POSITIVE_INFINITY : BODY_CAP);
  const { servedBy } = response;
  return {
    ...response,
    headers: redactor.headers(response.headers),
    body: body.text,
    truncated: response.truncated || body.truncated,
    ...(servedBy ? { servedBy: { ...servedBy, raw: redactor.text(servedBy.raw) } } : {}),
  };
}

function sqlResponse(response: SqlResponse, redactor: Redactor): SqlResponse {
  const rows = response.rows.map((row) =>
    mapValues(row, (value, column) => (typeof value === 'string' ? redactor.field(String(column), value) : value)),
  );
  return { ...response, rows };
}

function cleanWatch(watch: StoreWatch, redactor: Redactor): StoreWatch {
  const clean = (words: readonly string[]): readonly string[] => words.map((one) => redactor.text(one));
  const { writes, lost } = watch;
  return { ...watch, writes: { ...writes, words: clean(writes.words) }, lost: { ...lost, words: clean(lost.words) } };
}

function cleanResponse(response: Response, redactor: Redactor): Response {
  switch (response.kind) {
    case 'http':
      return httpResponse(response, redactor);
    case 'sql':
      return sqlResponse(response, redactor);
    case 'redis': {
      const { keys, counts, watch } = response;
      const named = counts && Object.fromEntries(Object.entries(counts).map(([prefix, count]) => [redactor.text(prefix), count]));
      return {
        ...response,
        ...(keys ? { keys: keys.map((key) => redactor.text(key)) } : {}),
        ...(named ? { counts: named } : {}),
        ...(watch ? { watch: cleanWatch(watch, redactor) } : {}),
      };
    }
    case 'tls':
      // Names and dates that anybody is shown who knocks.
      return response;
    case 'bracket':
      return {
        ...response,
        before: response.before.map((outcome) => redactOutcome(outcome, redactor)),
        ...(response.meanwhile && {
          meanwhile: response.meanwhile.map((step) => ({ ...step, outcome: redactOutcome(step.outcome, redactor) })),
        }),
        after: response.after.map((step) => ({ ...step, outcome: redactOutcome(step.outcome, redactor) })),
        problems: response.problems.map((problem) => redactor.text(problem)),
      };
    case 'convergence':
      return {
        ...response,
        changes: response.changes.map((change) => ({ ...change, made: redactOutcome(change.made, redactor) })),
        problems: response.problems.map((problem) => redactor.text(problem)),
      };
  }
}

/** An outcome as it may be recorded, and as it is judged: without secrets, its body cut at the record's cap. */
export function redactOutcome(outcome: Outcome, redactor: Redactor): Outcome {
  switch (outcome.kind) {
    case 'answered':
      return { kind: 'answered', answer: cleanResponse(outcome.answer, redactor) };
    case 'unanswered':
      return { ...outcome, message: redactor.text(outcome.message).slice(0, 1000) };
    case 'withheld':
      return { ...outcome, detail: redactor.text(outcome.detail) };
  }
}
