import type { Observation } from '../model/observation.js';
import { isSlow, SLOW_THRESHOLDS_MS } from './slow-thresholds.js';

/** A chat gets a side probe after this time. A side probe that waits as long shows a node that stands still. */
export const SLOW_CHAT_MS = SLOW_THRESHOLDS_MS.chat;

/** True if the node left a trivial request waiting beside this chat. */
export const showsStandstill = ({ sideProbe }: Observation): boolean => isSlow(sideProbe?.waitedMs ?? 0, 'chat');

/** True if the node answered the trivial request at once, and the chat went on for long after that. */
export const showsResponsiveNode = ({ sideProbe, atMs, durationMs }: Observation): boolean =>
  sideProbe !== undefined && !isSlow(sideProbe.waitedMs, 'chat') && sideProbe.atMs + 2 * SLOW_CHAT_MS <= atMs + durationMs;

/** True if more than one node stood still beside a chat, which no fault of a single node explains. */
export const severalNodesStoodStill = (observations: readonly Observation[]): boolean =>
  new Set(observations.filter(showsStandstill).map(({ question }) => question.factors.node)).size > 1;
