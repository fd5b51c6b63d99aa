import type { Observation } from '../model/observation.js';

/** A chat gets a side probe after this time. A side probe that waits as long shows a node that stands still. */
export const SLOW_CHAT_MS = 1000;

/** True if the node left a trivial request waiting beside this chat. */
export const showsStandstill = ({ sideProbe }: Observation): boolean => (sideProbe?.waitedMs ?? 0) >= SLOW_CHAT_MS;
