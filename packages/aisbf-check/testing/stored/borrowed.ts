import { groupBy } from 'es-toolkit';
import type { Observation, Outcome } from '../../src/model/observation.js';
import { memoizePerObject } from '../../src/model/once.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import type { RunRecord } from '../../src/record/events.js';
import { type Edit, http, instead, patched } from './edits.js';

/** Replaces the names of nodes and models in a text with names that the stored record has. */
export type Rename = (text: string) => string;

/** Describes a probe without its hashes, which depend on the seed and on every name. */
function signatureOf(request: ProbeRequest): string {
  const { body, chat, fresh, pauseMs }: Partial<Extract<ProbeRequest, { kind: 'http' }>> = request.kind === 'http' ? request : {};
  const model = typeof body === 'object' && body !== null && 'model' in body ? body.model : undefined;
  return JSON.stringify([request.key, model, chat?.variant, chat?.stream, fresh, pauseMs]).replaceAll(/[0-9a-f]{10,}/g, '');
}

const bySignature = memoizePerObject(
  ({ observations }: RunRecord) => new Map(Object.entries(groupBy(observations, (one) => signatureOf(one.question)))),
);

/**
 * Returns an edit that gives each probe the response and timing of its counterpart in a stored record. Tests use it for runs with another seed,
 * or with more nodes or models. Equal probes get the stored responses in turn, so the edit has state and serves only one run.
 */
export function borrowed(record: RunRecord, rename: Rename = (text) => text): Edit {
  const useCounts = new Map<string, number>();
  return ({ question }: Observation) => {
    const signature = signatureOf(question);
    const counterparts = bySignature(record).get(rename(signature)) ?? [];
    const nth = useCounts.get(signature) ?? 0;
    useCounts.set(signature, nth + 1);
    const found = counterparts[nth % counterparts.length];
    return found && { outcome: found.outcome, atMs: found.atMs, durationMs: found.durationMs };
  };
}

/** Makes a chat that must repeat a word return that word. The stored response has another one, because it depends on the seed and the node. */
export const repeatsWord: Edit = patched(http({ chat: true }), ({ body }, { question }) => {
  const word = /repeat after me[^"]*: ([^\s"]+)"/.exec(JSON.stringify(question.kind === 'http' && question.body))?.[1];
  return word === undefined ? {} : { body: body.replace(/"content":"[^"]*"/, `"content":"${word}"`) };
});

/**
 * Simulates the response cache: a repeated prompt gets its first completion again. Which node repeats which prompt varies with nodes and routes.
 * @param replaces selects the responses that are replaced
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
