import { upperFirst } from 'es-toolkit';
import { mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import { reasonOf } from '../report/specs/short-form-mismatch.js';
import { chatFields, specFailures } from '../report/specs/spec-failures.js';
import { targetText } from '../report/specs/test-name.js';
import type { OwnCause } from './own-cause.js';

function isFailedChat({ result }: JudgedCase, { responses }: RunView): boolean {
  const request = responses.get(result.evidence[0] ?? '')?.question;
  return result.status === 'fail' && request?.kind === 'http' && request.chat !== undefined;
}

const equalFailures = (view: RunView, causeOf: OwnCause): readonly (readonly JudgedCase[])[] =>
  specFailures(view).flatMap(({ cases }) => [...mapByKnownKey(cases, (judged) => causeOf(judged) ?? '').values()]);

/**
 * A model words its wrong answer differently on each node, and Vitest merges only equal errors. So the chats that failed one expectation
 * for one cause share one reason, which lists all answers.
 */
export function sharedReasons(view: RunView, causeOf: OwnCause): ReadonlyMap<CaseId, string> {
  return new Map(
    equalFailures(view, causeOf).flatMap((cases) => {
      const byReason = [...mapByKnownKey(cases, (judged) => reasonOf(judged, view))];
      if (byReason.length === 1 || !cases.some((judged) => isFailedChat(judged, view))) return [];
      const lines = byReason.map(([reason, group]) => `${reason} (${group.map(({ test }) => targetText(test)).join(', ')})`);
      return cases.map(({ id }) => [id, lines.join('\n')] as const);
    }),
  );
}

/** Chats that fail for one cause share the lines with their further mismatches and their replies. */
export function sharedChatLines(view: RunView, causeOf: OwnCause): ReadonlyMap<CaseId, readonly string[]> {
  return new Map(
    equalFailures(view, causeOf).flatMap((cases) => {
      const lines = chatFields(cases).map(([label, text]) => `${upperFirst(label)}: ${text}`);
      return cases.map(({ id }) => [id, lines] as const);
    }),
  );
}
