import { groupBy, partition } from 'es-toolkit';
import { destinationName } from '../../model/key.js';
import type { BracketRequest, ConvergenceRequest, HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { pause } from '../transports/pause.js';
import { safeOutcome } from '../transports/safe-outcome.js';
import { interrupted, sendHttp, sendNow } from '../transports/send-http.js';
import { readStore } from '../transports/send-store.js';
import { sendTls } from '../transports/send-tls.js';
import { runBrackets } from '../transports/sequences/bracket.js';
import { bracketGroups } from '../transports/sequences/bracket-groups.js';
import { runConvergence } from '../transports/sequences/convergence.js';
import { isSpecWrite, sendSpecWrite } from '../transports/sequences/send-spec-write.js';
import { inLanes } from './lanes.js';
import { forbiddenEffect } from './permissions.js';

/** Everything but series of requests. */
type Plain = Exclude<ProbeRequest, BracketRequest | ConvergenceRequest>;

const isConvergence = (request: ProbeRequest): request is ConvergenceRequest => request.kind === 'convergence';

const isPlain = (request: ProbeRequest): request is Plain => request.kind !== 'bracket' && request.kind !== 'convergence';

const isBracket = (request: ProbeRequest): request is BracketRequest => request.kind === 'bracket';

/** First one of every place, then the second of every place: no place keeps the others waiting. */
export function interleave<T>(items: readonly T[], placeOf: (item: T) => string): readonly T[] {
  const nth = new Map<string, number>();
  const ranked = items.map((item) => {
    const place = placeOf(item);
    const rank = nth.get(place) ?? 0;
    nth.set(place, rank + 1);
    return { item, rank };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
}

const meetsOthers = (request: Plain): boolean => request.kind === 'http' && request.chat?.atOnce === true;

const placeName = (request: Plain): string => ('to' in request ? destinationName(request.to) : request.kind);

/**
 * The places abreast, but chats that are to meet on their node one node after the other: where only so many are sent at once, those of other nodes
 * would part them.
 */
export function inSendingOrder(requests: readonly Plain[]): readonly Plain[] {
  const [meeting, others] = partition(requests, meetsOthers);
  return [...interleave(others, placeName), ...Object.values(groupBy(meeting, placeName)).flat()];
}

async function sendOne(session: Session, request: Plain): Promise<void> {
  if ('pauseMs' in request && request.pauseMs !== undefined) await pause(request.pauseMs, session.signal);
  if (request.kind === 'http') {
    if (isSpecWrite(request)) return session.finishBeforeClose(sendSpecWrite(session, request));
    const spared = session.slowPlaces.spared(request);
    if (spared === undefined) await sendHttp(session, request);
    else session.observe(request, spared, session.now());
    return;
  }
  if (request.kind === 'tls') return sendTls(session, request);
  const fromMs = session.now();
  const instead = interrupted(session) ?? forbiddenEffect(request, session.cluster.allow);
  session.observe(request, instead ?? (await safeOutcome(() => readStore(session, request))), fromMs);
}

/**
 * Asks requests of one phase, all at once as far as locks and limits let them. A request that is also the stimulus of a bracket
 * among them is left to the bracket: it shares that answer (or is asked in the next round, should the bracket come to nothing).
 */
export async function runBatch(session: Session, requests: readonly ProbeRequest[]): Promise<void> {
  const brackets = requests.filter(isBracket);
  const stimuli = new Set(brackets.flatMap((bracket) => bracket.stimuli.map(({ key }) => key)));
  const plain = requests.filter(isPlain).filter((request) => !stimuli.has(request.key));
  const isFree = (request: Plain): request is HttpRequest =>
    request.kind === 'http' &&
    !request.inTurn &&
    request.pauseMs === undefined &&
    request.chat === undefined &&
    request.health !== true &&
    request.step?.isTimed !== true &&
    !isSpecWrite(request);
  const free = plain.filter(isFree);
  const others = plain.filter((request) => !isFree(request));
  await Promise.all([
    ...bracketGroups(brackets).map((group) => session.finishBeforeClose(runBrackets(session, group))),
    ...requests.filter(isConvergence).map((request) => session.finishBeforeClose(runConvergence(session, request))),
    // All at once: one that waits for a lock or its turn must not keep those behind it waiting.
    ...inSendingOrder(others).map((request) => sendOne(session, request)),
    inLanes(free, placeName, session.capacity, (request) => sendNow(session, request)),
  ]);
  await session.backlog.empty();
}
