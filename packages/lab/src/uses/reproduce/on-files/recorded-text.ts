import type { Observation, RunView } from 'aisbf-check/runs';
import { groupBy, partition, uniq } from 'es-toolkit';
import { readingOf } from '../recorded-response.js';
import { decisiveObservation, isUnsent, type JudgedCase } from '../spec-failures.js';
import { failureLines } from './run-spec.js';

function describeError(chat: Observation): string {
  const { status, words, meaning } = readingOf(chat);
  return `another chat got ${status ?? 'no response'}: ${meaning.lastError ?? (words || meaning.detail)}`;
}

/** Describes the recorded failures of some tests. A withheld spec has no error of its own, so it gets that of the chat that failed first. */
export function recordedLines(view: RunView, tests: readonly JudgedCase[]): readonly string[] {
  const [unsent, sent] = partition(tests, isUnsent);
  const shown = sent.map((judged) => decisiveObservation(view, judged));
  const earlierChats = uniq(unsent.flatMap((judged) => decisiveObservation(view, judged) ?? [])).filter((chat) => !shown.includes(chat));
  const earlierErrors = Object.entries(groupBy(earlierChats, describeError)).map(
    ([error, chats]) => `on ${uniq(chats.map(({ question }) => question.factors.node ?? 'balancer')).join(', ')}: ${error}`,
  );
  return [...failureLines(sent), ...earlierErrors];
}
