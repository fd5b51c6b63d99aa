import { PACE_KEY } from '../cluster-file/chats-per-minute.js';
import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import type { PaceWait } from '../record/events.js';
import { rangeStart } from './plan-text.js';

const limitText = ({ provider = 'each provider', chatsPerMinute }: PaceWait['limit']): string =>
  `${provider} at most ${plural(chatsPerMinute, 'chat')} a minute`;

export const paceWaitText = (limit: PaceWait['limit']): string => `waiting for ${PACE_KEY}: the run sends ${limitText(limit)}`;

function adviceText({ chatsPerMinute, isDefault, planned }: PaceWait['limit']): string {
  const advice =
    planned === undefined
      ? `If your providers allow more, raise ${PACE_KEY}`
      : `If your providers have ${planned.enoughPerMinute} chats a minute to spare, set ${PACE_KEY} to that number, and the run need not wait`;
  return isDefault ? `${chatsPerMinute} is only the default. ${advice}` : advice;
}

/** The line for a run's first wait. A status line has room only for `paceWaitText`. */
export function firstPaceWaitText(limit: PaceWait['limit']): string {
  const { planned } = limit;
  const length = planned
    ? `The waits take about ${rangeStart(planned.fewestMinutes, planned.usualMinutes)}${plural(planned.usualMinutes, 'minute')} in all`
    : 'Each wait takes up to a minute';
  return `${paceWaitText(limit)}. ${length}. ${adviceText(limit)}`;
}

export function remarkOnPace({ record }: RunView): readonly string[] {
  const { paceWait } = record.ended ?? {};
  const seconds = Math.round((paceWait?.ms ?? 0) / 1000);
  if (paceWait === undefined || seconds === 0) return [];
  return [`the run waited ${seconds} s to send ${limitText(paceWait.limit)}. ${adviceText(paceWait.limit)}`];
}
