import { groupBy } from 'es-toolkit';
import type { Responses } from '../../../engine/judging.js';
import type { Observation, StoreWatch } from '../../../model/observation.js';
import { PAUSE_MS, pausesOf } from '../../../patterns/pauses.js';
import { quantile } from '../../../patterns/quantile.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../../patterns/slow-thresholds.js';
import { NEARLY_ALL } from '../../../patterns/split.js';
import { netLengthMs, overlaps, spanLengthMs, type TimeSpan } from '../../../patterns/time-spans.js';

/** The timestamps of requests and of the Redis watch can be a few milliseconds apart. */
const SLACK_MS = 10;

/** The first polls of a watch read no key, so they are not comparable with the later ones. */
const WARM_UP_POLLS = 3;

export type SlowReply = TimeSpan;

/** Returns the replies that were slow, after subtracting the round trip and the time for which this process was blocked. */
export const lateReplies = ({ late }: StoreWatch, watchStartMs: number, distanceMs = 0): readonly SlowReply[] =>
  late
    .filter(({ tookMs, blockedMs }) => isSlow(tookMs - blockedMs - distanceMs, 'redisReply'))
    .map(({ sentMs, tookMs }) => ({
      fromMs: watchStartMs + sentMs,
      toMs: watchStartMs + sentMs + tookMs,
      ...(distanceMs > 0 && { distanceMs }),
    }));

/** All replies of one watch have the same distance. */
const distanceMsOf = (slowReplies: readonly SlowReply[]): number => slowReplies[0]?.distanceMs ?? 0;

const spanOf = ({ atMs, durationMs }: Observation): TimeSpan => ({ fromMs: atMs, toMs: atMs + durationMs });

/** Whether `inner` lies within `outer`. It may start slightly earlier, but must clearly end first. */
const isWithin = (inner: TimeSpan, outer: TimeSpan): boolean =>
  inner.fromMs >= outer.fromMs - SLACK_MS && inner.toMs <= outer.toMs - SLACK_MS;

/** A control needs no Redis. If it is quick during a slow reply, this machine and its network were fine. */
function isControl({ question, outcome }: Observation): boolean {
  if (outcome.kind !== 'answered') return false;
  if (question.kind === 'sql') return true;
  if (question.kind !== 'http' || question.chat !== undefined) return false;
  return question.effect === 'read' && question.needsCache !== true;
}

const isSuccessfulChat = ({ question, outcome }: Observation): boolean =>
  question.kind === 'http' &&
  question.chat !== undefined &&
  outcome.kind === 'answered' &&
  outcome.answer.kind === 'http' &&
  outcome.answer.status === 200;

/** The slow replies of Redis, compared with the other requests that were in flight. */
export interface LateReplyComparison {
  /** The slow replies that Redis caused: during each, a control was sent and completed in at most half the time. */
  readonly proven: readonly SlowReply[];
  /** The slow replies that Redis did not cause: during each, a whole chat completed. So only this machine's connection to Redis was slow. */
  readonly refuted: readonly SlowReply[];
  /** The median duration of the controls during the slow replies. */
  readonly othersMs: number;
}

const median = (values: readonly number[]): number => quantile(values, 0.5);

export function compareWithControls(slowReplies: readonly SlowReply[], responses: Responses): LateReplyComparison {
  const all = [...responses.all()];
  const distanceMs = distanceMsOf(slowReplies);
  const controls = all.filter(isControl).map((control) => ({ ...spanOf(control), distanceMs }));
  const chats = all.filter(isSuccessfulChat).map(spanOf);
  const controlsPerReply = slowReplies.map((reply) =>
    controls.filter((control) => isWithin(control, reply) && netLengthMs(control) * 2 <= netLengthMs(reply)),
  );
  return {
    proven: pausesOf(slowReplies, controls, { lateMs: SLOW_THRESHOLDS_MS.redisReply }).late,
    refuted: slowReplies.filter((reply) => chats.some((chat) => isWithin(chat, reply))),
    othersMs: Math.round(median(controlsPerReply.flat().map(spanLengthMs))),
  };
}

export function medianChatDurations(
  slowReplies: readonly SlowReply[],
  responses: Responses,
): { readonly met: number; readonly others: number } | undefined {
  const chats = [...responses.all()].filter(isSuccessfulChat).map(spanOf);
  const overlapping = chats.filter((chat) => slowReplies.some((reply) => overlaps(chat, reply)));
  const others = chats.filter((chat) => !overlapping.includes(chat));
  if (overlapping.length === 0 || others.length === 0) return undefined;
  return { met: Math.round(median(overlapping.map(spanLengthMs))), others: Math.round(median(others.map(spanLengthMs))) };
}

/** This many proven slow replies rule out chance. */
const MIN_PROVEN = 3;
/** This many proven slow replies must fall into the confirmation period. */
const MIN_CONFIRMED = 2;

export function isProvenLate(
  slowReplies: readonly SlowReply[],
  slowDuringConfirmation: readonly SlowReply[],
  responses: Responses,
): boolean {
  const { proven, refuted } = compareWithControls(slowReplies, responses);
  // Long pauses may be too rare to occur twice in one confirmation period. If the run had many of them, 1 confirmation is enough.
  const longPauses = proven.filter((reply) => netLengthMs(reply) >= PAUSE_MS);
  const minConfirmed = longPauses.length > MIN_PROVEN ? 1 : MIN_CONFIRMED;
  if (proven.length < MIN_PROVEN) return false;
  const confirmed = compareWithControls(slowDuringConfirmation, responses).proven;
  const isRarelyRefuted = refuted.length * 2 < proven.length;
  return confirmed.length >= minConfirmed && isRarelyRefuted;
}

/** Whether Redis is constantly slow rather than pausing: nearly all polls were slow, overall or for one kind of command. */
export function isAlwaysSlow({ looks = [], medianMs, replies }: StoreWatch, slowReplies: readonly SlowReply[]): boolean {
  const isSlowReply = (ms: number): boolean => isSlow(ms - distanceMsOf(slowReplies), 'redisReply');
  const polls = looks.map(([_sentMs, tookMs, kind]) => ({ kind, wasSlow: isSlowReply(tookMs) }));
  const pollsByKind = Object.values(groupBy(polls, ({ kind }) => kind)).filter(({ length }) => length > WARM_UP_POLLS);
  const isAnyKindSlow = pollsByKind.some((group) => group.filter(({ wasSlow }) => wasSlow).length >= NEARLY_ALL * group.length);
  const isSlowOverall = isSlowReply(medianMs) && slowReplies.length >= NEARLY_ALL * (replies - WARM_UP_POLLS);
  return isAnyKindSlow || isSlowOverall;
}
