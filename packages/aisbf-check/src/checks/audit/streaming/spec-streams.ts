import { groupBy, isPlainObject, omit } from 'es-toolkit';
import { httpExchanges } from '../../../contracts/exchange.js';
import { isEventStream } from '../../../contracts/stream-events.js';
import { destinationOf } from '../../../engine/chat/route-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging } from '../../../engine/judging.js';
import { identityOf } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { notApplicable, pass } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { compressionOf } from '../../../model/compression.js';
import { destinationName } from '../../../model/key.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { buffered } from './buffered.js';
import { proveCompression, repeatStream, spreadOfControl } from './controls.js';
import type { StreamingKind } from './kind.js';
import { MAX_TRIES } from './streams.js';
import { arrivedAtOnce, longestSpreadMs, type StreamTiming, streamTimingOf } from './timing.js';

type Result = TestResult<StreamingKind>;

/** A suspect gets a stream, the same without compression, and the same on a node. */
export const MAX_CONFIRMING_STREAMS = 3 * MAX_TRIES;

const streamsOfSpecs = sharedAcrossCases(
  () => '',
  function* (_ctx, _: undefined) {
    const streams = httpExchanges((yield* afterAll()).all()).flatMap(({ request, http, reading }) => {
      // A spec that changes the cluster may have removed its route by now.
      const canBeRepeated = request.step !== undefined && request.step.exclusiveTest === undefined;
      return canBeRepeated && http !== undefined && isEventStream(http) && reading.meaning.code === 'completed'
        ? streamTimingOf(request, http)
        : [];
    });
    const byTarget = groupBy(streams, ({ request }) => destinationName(request.to));
    return { byTarget, unbuffered: streams.filter((stream) => stream.request.to.kind === 'node' && !arrivedAtOnce(stream)) };
  },
);

const modelNameOf = ({ request: { body } }: StreamTiming): string => (isPlainObject(body) ? String(body['model']) : '');

/** A spec's own chat may be expensive or have a short answer, so the built-in stream takes its place. */
function builtInStreamLike(ctx: CheckContext, stream: StreamTiming): HttpRequest | undefined {
  const { to, factors, chat } = stream.request;
  const identity = identityOf(ctx.cluster, factors.identity ?? '');
  const model = ctx.contract.parseModel(modelNameOf(stream));
  if (identity === undefined || model === undefined) return undefined;
  const way = { path: stream.request.path, model: modelNameOf(stream) };
  const request = chatRequest(ctx, { to, identity, model, way, providers: chat?.providers, stream: true, nth: 'timing' });
  // The rules that protect providers must treat it like the stream that has completed.
  return request && chat && { ...request, chat: { ...omit(chat, ['declared']), variant: 'timing' } };
}

function* confirm(
  ctx: CheckContext,
  test: TestCase,
  suspect: StreamTiming,
  reference: StreamTiming | undefined,
): Judging<Result | undefined> {
  const request = builtInStreamLike(ctx, suspect);
  const held = request && (yield* repeatStream(request, arrivedAtOnce));
  if (held === undefined) return undefined;
  const compression = yield* proveCompression(held);
  const control = reference && builtInStreamLike(ctx, reference);
  const elsewhereMs = compression?.elsewhereMs ?? (control && (yield* spreadOfControl(control, held)));
  if (elsewhereMs === undefined) return undefined;
  const evidence = held.map((stream) => stream.request.key);
  return buffered(test, evidence, { ...compression, elsewhereMs, tries: held.length, spreadMs: longestSpreadMs(held) });
}

/** Judges the timing of the streams that specs have sent to a target. It sends nothing unless they look buffered. */
export function* judgeSpecStreams(ctx: CheckContext, test: TestCase): Judging<Result> {
  const { byTarget, unbuffered } = yield* streamsOfSpecs(ctx, undefined);
  const own = byTarget[destinationName(destinationOf(test))] ?? [];
  const gradual = own.find((stream) => !arrivedAtOnce(stream));
  if (gradual !== undefined) return pass(`${gradual.pieces} chunks over ${gradual.spreadMs} ms`, [gradual.request.key]);
  const referenceOf = (stream: StreamTiming) => unbuffered.find((other) => modelNameOf(other) === modelNameOf(stream));
  const suspect = own.find(referenceOf) ?? own.find(({ http }) => compressionOf(http) !== undefined);
  const failure = suspect && (yield* confirm(ctx, test, suspect, referenceOf(suspect)));
  return failure ?? notApplicable('not-declared', 'no stream of a spec was long enough to show buffering here');
}
