import { groupBy } from 'es-toolkit';
import type { Observation, Outcome } from '../../src/model/observation.js';
import { oncePer } from '../../src/model/once.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import type { RunRecord } from '../../src/record/events.js';
import { type Edit, http, instead, patched } from './edits.js';

/** Turns the names of nodes and models in a text into those that a record has. */
export type Rename = (text: string) => string;

/** A probe in words, without the digests that differ with the seed and with every name. */
function wordsOf(request: ProbeRequest): string {
  const { body, chat, fresh, pauseMs }: Partial<Extract<ProbeRequest, { kind: 'http' }>> = request.kind === 'http' ? request : {};
  const model = typeof body === 'object' && body !== null && 'model' in body ? body.model : undefined;
  return JSON.stringify([request.key, model, chat?.variant, chat?.stream, fresh, pauseMs]).replaceAll(/[0-9a-f]{10,}/g, '');
}

const byWords = oncePer(({ observations }: RunRecord) => new Map(Object.entries(groupBy(observations, (one) => wordsOf(one.question)))));

/**
 * For a run under another seed, or with further nodes or models: a probe gets the response and the times of its counterpart in the record.
 * Probes in the same words get those of the record in turn, so one such edit serves one run.
 */
export function borrowed(record: RunRecord, rename: Rename = (text) => text): Edit {
  const asked = new Map<string, number>();
  return ({ question }: Observation) => {
    const words = wordsOf(question);
    const counterparts = byWords(record).get(rename(words)) ?? [];
    const nth = asked.get(words) ?? 0;
    asked.set(words, nth + 1);
    const found = counterparts[nth % counterparts.length];
    return found && { outcome: found.outcome, atMs: found.atMs, durationMs: found.durationMs };
  };
}

/** A chat that is told to repeat a word returns its own, not that of its counterpart: the word differs with the seed and the node. */
export const repeatsWord: Edit = patched(http({ chat: true }), ({ body }, { question }) => {
  const word = /repeat after me[^"]*: ([^\s"]+)"/.exec(JSON.stringify(question.kind === 'http' && question.body))?.[1];
  return word === undefined ? {} : { body: body.replace(/"content":"[^"]*"/, `"content":"${word}"`) };
});

/**
 * A prompt that is sent again gets the completion that it got first: who reads whose cache entry differs with the nodes and the routes.
 * @param replaces which responses to such a repetition are replaced
 */
export function sameForSamePrompt(replaces: (outcome: Outcome) => boolean): Edit {
  const first = new Map<string, Outcome>();
  return instead(http({ chat: true }), ({ question, outcome }) => {
    const body = JSON.stringify(question.kind === 'http' && question.body);
    const before = first.get(body) ?? outcome;
    first.set(body, before);
    return replaces(outcome) ? before : outcome;
  });
}
