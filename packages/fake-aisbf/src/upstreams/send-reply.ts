import { setTimeout as sleep } from 'node:timers/promises';
import { bodyOf } from '../net/body-of.js';
import { ProviderState } from './provider-state.js';
import type { CompletionContent, Protocol } from './response.js';
import type { ReplySettings } from './script.js';

/** The delay is long enough to distinguish a buffered stream from one that is forwarded chunk by chunk. */
const BETWEEN_CHUNKS_MS = 50;
/** A reply that is not streamed stalls or breaks off after this much of its JSON. */
const START_OF_BODY = 20;

/** Providers declare the length of a JSON body, which `Response.json` does not. */
export function jsonResponse(value: unknown, status = 200, headers: Readonly<Record<string, string>> = {}): Response {
  const body = JSON.stringify(value);
  const length = String(Buffer.byteLength(body));
  return new Response(body, { status, headers: { 'content-type': 'application/json', 'content-length': length, ...headers } });
}

interface Reply extends ReplySettings {
  readonly protocol: Protocol;
  readonly content: CompletionContent;
  readonly isStream: boolean;
}

/** Returns the pieces before a stall or a break, and those that it withholds. */
function piecesOf({ protocol, content, isStream }: Reply, chunks: number | undefined): readonly [readonly string[], readonly string[]] {
  if (!isStream) {
    const body = JSON.stringify(protocol.whole(content));
    return [[body.slice(0, START_OF_BODY)], [body.slice(START_OF_BODY)]];
  }
  const start = protocol.stream(content, chunks);
  return [start, chunks === undefined ? [] : [protocol.stream(content).join('').slice(start.join('').length)]];
}

/** Sends a reply at its pace. After `ProviderState.endDelays`, a slow or stalled one is completed at once. */
export function sendReply(state: ProviderState, request: Request, reply: Reply): Response {
  const { protocol, content, isStream, chunkDelayMs, stallAfterChunks, breakAfterChunks } = reply;
  const chunks = breakAfterChunks ?? stallAfterChunks;
  if (!isStream && chunks === undefined) return jsonResponse(protocol.whole(content));
  const [start, rest] = piecesOf(reply, chunks);
  let isHurried = false;

  async function pause(ms: number | undefined): Promise<void> {
    if (ms === undefined) await sleep(BETWEEN_CHUNKS_MS);
    else if (!isHurried) isHurried = await ProviderState.delay(state, ms, request.signal);
  }

  async function* send(): AsyncGenerator<string> {
    for (const [index, piece] of start.entries()) {
      if (index > 0) await pause(chunkDelayMs);
      request.signal.throwIfAborted();
      yield piece;
    }
    if (chunks === undefined) return;
    // Without a pause, a break would discard the last piece.
    await pause(breakAfterChunks === undefined ? Number.POSITIVE_INFINITY : undefined);
    if (breakAfterChunks !== undefined) throw new Error('cut off, as it was told to be');
    request.signal.throwIfAborted();
    yield* rest;
  }

  return new Response(bodyOf(send()), { headers: { 'content-type': isStream ? protocol.streamType : 'application/json' } });
}
