import type { HttpResponse, Observation } from './observation.js';
import type { HttpRequest } from './probe-request.js';

/** The `openai` packages and browsers accept these. Only browsers also accept zstd. */
const CLIENT_ENCODINGS = 'gzip, deflate, br';

/** Chats and specs stand for applications. Other probes get plain bodies, because checks measure their size and use them as controls. */
export const acceptedEncodings = ({ chat, step }: HttpRequest): string =>
  chat === undefined && step === undefined ? 'identity' : CLIENT_ENCODINGS;

/** Returns how a response was compressed, or undefined if it was not. */
export const compressionOf = ({ headers }: HttpResponse): string | undefined =>
  /gzip|deflate|br/.exec(headers['content-encoding']?.toLowerCase() ?? '')?.[0];

export function wasCompressed(observation: Observation | undefined): boolean {
  const outcome = observation?.outcome;
  return outcome?.kind === 'answered' && outcome.answer.kind === 'http' && compressionOf(outcome.answer) !== undefined;
}
