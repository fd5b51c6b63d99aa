import { PACE_KEY } from '../cluster-file/chats-per-minute.js';
import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import type { PaceWait } from '../record/events.js';

const limitText = ({ provider = 'each provider', chatsPerMinute }: PaceWait['limit']): string =>
  `${provider} at most ${plural(chatsPerMinute, 'chat')} a minute`;

export const paceWaitText = (limit: PaceWait['limit']): string => `waiting for ${PACE_KEY}: the run sends ${limitText(limit)}`;

export function remarkOnPace({ record }: RunView): readonly string[] {
  const { paceWait } = record.ended ?? {};
  const seconds = Math.round((paceWait?.ms ?? 0) / 1000);
  if (paceWait === undefined || seconds === 0) return [];
  return [`the run waited ${seconds} s to send ${limitText(paceWait.limit)}; ${PACE_KEY} says how many your providers have to spare`];
}
