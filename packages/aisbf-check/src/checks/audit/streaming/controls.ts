import { isPlainObject, median } from 'es-toolkit';
import { exchangeOf } from '../../../contracts/exchange.js';
import { streamEvents } from '../../../contracts/stream-events.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { compressionOf } from '../../../model/compression.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../../patterns/standstills.js';
import { MAX_TRIES } from './streams.js';
import { isHeldBeside, type StreamTiming, streamTimingOf } from './timing.js';

/** Sends a stream `MAX_TRIES` times, and gives up at the first one that fails or is not as expected. Nodes do not cache streams. */
export function* repeatStream(
  request: HttpRequest,
  isExpected: (stream: StreamTiming) => boolean,
): Judging<readonly StreamTiming[] | undefined> {
  const streams: StreamTiming[] = [];
  while (streams.length < MAX_TRIES) {
    const repeat: HttpRequest = { ...request, key: `${request.key} try ${streams.length + 1}`, isOptional: true };
    const { http, reading } = exchangeOf(repeat, yield* observe(repeat));
    if (http === undefined || reading.meaning.code !== 'completed') return undefined;
    const stream = streamTimingOf(repeat, http);
    if (!isExpected(stream)) return undefined;
    streams.push(stream);
  }
  return streams;
}

/** A buffer does not delay the end of a stream. A node that stands still does, and then also sends all chunks at once. */
const MAX_DURATION_RATIO = 2;

const durationMsOf = ({ firstMs, spreadMs }: StreamTiming): number => firstMs + spreadMs;

const servingModelOf = ({ http }: StreamTiming): unknown =>
  streamEvents(http.body)
    .map(({ json }) => json)
    .findLast(isPlainObject)?.['model'];

/** Returns the shortest spread of a control stream, if every try shows that the `held` streams were buffered. */
export function* spreadOfControl(control: HttpRequest, held: readonly StreamTiming[]): Judging<number | undefined> {
  const streams = yield* repeatStream(control, ({ spreadMs }) => isHeldBeside(held, spreadMs));
  // One member of a rotation may send its streams in one piece, so only the same model is a control.
  const heldModels = new Set(held.map(servingModelOf));
  if (!streams?.some((stream) => heldModels.has(servingModelOf(stream)))) return undefined;
  const lateAfterMs = Math.max(SLOW_CHAT_MS, MAX_DURATION_RATIO * median(streams.map(durationMsOf)));
  const wereAllLate = held.every((stream) => durationMsOf(stream) > lateAfterMs);
  return wereAllLate ? undefined : Math.min(...streams.map(({ spreadMs }) => spreadMs));
}

/** Compression is the cause if the same stream arrives gradually on the same path without it. */
export function* proveCompression(
  held: readonly StreamTiming[],
): Judging<{ readonly encoding: string; readonly elsewhereMs: number } | undefined> {
  const last = held[MAX_TRIES - 1];
  const encoding = last && compressionOf(last.http);
  if (last === undefined || encoding === undefined) return undefined;
  const plain = { ...last.request, key: `${last.request.key} plain`, headers: { 'accept-encoding': 'identity' } };
  const elsewhereMs = yield* spreadOfControl(plain, held);
  return elsewhereMs === undefined ? undefined : { encoding, elsewhereMs };
}
