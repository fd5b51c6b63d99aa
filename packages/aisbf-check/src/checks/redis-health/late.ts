import { groupBy } from 'es-toolkit';
import type { Observation, StoreWatch } from '../../model/observation.js';
import { lengthOf, type Span } from '../../patterns/moments.js';
import { PAUSE_MS, pausesOf } from '../../patterns/pauses.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../patterns/slow-thresholds.js';
import { NEARLY_ALL } from '../../patterns/split.js';
import type { Responses } from '../core/judging.js';

/** The timestamps of requests and of the Redis watch can be a few milliseconds apart. */
const SLACK_MS = 10;

/** The first polls of a watch read no key, so they are not comparable with the later ones. */
const WARM_UP_POLLS = 3;

/** The time span of a slow reply from Redis. */
export type Late = Span;

/** Returns the replies that were slow, after subtracting the time for which this process was blocked. */
export const lateReplies = ({ late }: StoreWatch, beganMs: number): readonly Late[] =>
  late
    .filter(({ tookMs, blockedMs }) => isSlow(tookMs - blockedMs, 'redisReply'))
    .map(({ sentMs, tookMs }) => ({ fromMs: beganMs + sentMs, toMs: beganMs + sentMs + tookMs }));

const spanOf = ({ atMs, durationMs }: Observation): Late => ({ fromMs: atMs, toMs: atMs + durationMs });

const isWithin = (inner: Late, outer: Late): boolean => inner.fromMs >= outer.fromMs - SLACK_MS && inner.toMs <= outer.toMs - SLACK_MS;
const overlaps = (one: Late, other: Late): boolean => one.fromMs < other.toMs && one.toMs > other.fromMs;

/** Whether a request is a control: a SQL statement or a node's page that needs no Redis. It shows that this machine and its network were fine. */
const isControl = ({ question: request, outcome }: Observation): boolean =>
  outcome.kind === 'answered' &&
  (request.kind === 'sql' ||
    (request.kind === 'http' && request.effect === 'read' && request.chat === undefined && request.needsCache !== true));

const isChat = ({ question: request, outcome }: Observation): boolean =>
  request.kind === 'http' &&
  request.chat !== undefined &&
  outcome.kind === 'answered' &&
  outcome.answer.kind === 'http' &&
  outcome.answer.status === 200;

/** The slow replies of Redis, compared with the other requests that were in flight. */
export interface LateReplyComparison {
  /** The replies during which a control was sent and completed, in less than half the time. */
  readonly proven: readonly Late[];
  /** The replies during which a whole chat completed. The nodes did not wait for Redis, so the link from this machine was slow. */
  readonly refuted: readonly Late[];
  /** The median duration of the controls during the slow replies. */
  readonly othersMs: number;
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

export function compareWithControls(late: readonly Late[], responses: Responses): LateReplyComparison {
  const all = [...responses.all()];
  const controls = all.filter(isControl).map(spanOf);
  const chats = all.filter(isChat).map(spanOf);
  const controlsPerReply = late.map((one) =>
    controls.filter((control) => isWithin(control, one) && lengthOf(control) * 2 <= lengthOf(one)),
  );
  return {
    proven: pausesOf(late, controls, { lateMs: SLOW_THRESHOLDS_MS.redisReply }).late,
    refuted: late.filter((one) => chats.some((chat) => isWithin(chat, one))),
    othersMs: Math.round(median(controlsPerReply.flat().map(lengthOf))),
  };
}

/** Returns the median duration of the chats that overlapped a slow reply (`met`) and of the others. Undefined if either group is empty. */
export function chatTimes(late: readonly Late[], responses: Responses): { readonly met: number; readonly others: number } | undefined {
  const chats = [...responses.all()].filter(isChat).map(spanOf);
  const met = chats.filter((chat) => late.some((one) => overlaps(chat, one)));
  const others = chats.filter((chat) => !met.includes(chat));
  if (met.length === 0 || others.length === 0) return undefined;
  return { met: Math.round(median(met.map(lengthOf))), others: Math.round(median(others.map(lengthOf))) };
}

/** The number of proven slow replies that rules out chance: in total, and during the confirmation period alone. */
const MIN_PROVEN = 3;
const MIN_CONFIRMED = 2;

/**
 * Whether the slow replies are proven to be caused by Redis.
 * @param confirming the slow replies of the confirmation period, in which Redis and the nodes were polled side by side
 */
export function isProvenLate(late: readonly Late[], confirming: readonly Late[], responses: Responses): boolean {
  const { proven, refuted } = compareWithControls(late, responses);
  // Long pauses may be too rare to occur twice in one confirmation period.
  const minConfirmed = proven.filter((one) => lengthOf(one) >= PAUSE_MS).length > MIN_PROVEN ? 1 : MIN_CONFIRMED;
  return (
    proven.length >= MIN_PROVEN &&
    compareWithControls(confirming, responses).proven.length >= minConfirmed &&
    refuted.length * 2 < proven.length
  );
}

/** Whether Redis is constantly slow rather than pausing: nearly all polls were slow, overall or for one kind of command. */
export function isAlwaysSlow({ looks: polls = [], medianMs, replies }: StoreWatch, late: readonly Late[]): boolean {
  const pollsByKind = Object.values(groupBy(polls, ([, , kind]) => kind)).filter(({ length }) => length > WARM_UP_POLLS);
  const isAnyKindSlow = pollsByKind.some(
    (group) => group.filter(([, tookMs]) => isSlow(tookMs, 'redisReply')).length >= NEARLY_ALL * group.length,
  );
  return isAnyKindSlow || (isSlow(medianMs, 'redisReply') && late.length >= NEARLY_ALL * (replies - WARM_UP_POLLS));
}
