import { expect, test } from 'vitest';
import { context } from '../../../../testing/checks/context.js';
import { answered } from '../../../../testing/checks/outcomes.js';
import type { Responses } from '../../../engine/judging.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import type { Observation, StoreWatch } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { compareWithControls, lateReplies, medianChatDurations } from './late.js';

const ctx = context();
const page = (nth: number) => getRequest(ctx, { to: toNode('n1'), bearer: asNobody, path: '/', nth });
const chat = (nth: number) => ({
  ...page(nth),
  key: `chat ${nth}`,
  effect: 'spends' as const,
  chat: { kind: 'direct' as const, providers: ['a'] },
});

/** Builds successful requests from their start times and durations. */
function responses(...times: readonly (readonly [question: HttpRequest, atMs: number, durationMs: number])[]): Responses {
  const all = times.map(
    ([question, atMs, durationMs]): Observation => ({
      question,
      outcome: answered(200, {}),
      attempt: 1,
      round: 1,
      at: new Date(atMs).toISOString(),
      atMs,
      durationMs,
    }),
  );
  return { get: (key) => all.find(({ question }) => question.key === key), all: () => all };
}

const watch = (late: StoreWatch['late']): StoreWatch => ({
  forMs: 9_000,
  replies: 90,
  medianMs: 1,
  late,
  lost: { times: 0, words: [] },
  writes: { tried: 0, refused: 0, words: [] },
  denied: [],
  canaries: { written: 0, gone: 0, goneAfterMs: [] },
});

test('subtracts the time for which this process was blocked from the duration of a reply', () => {
  const replies = [
    { sentMs: 100, tookMs: 700, blockedMs: 5 },
    { sentMs: 900, tookMs: 700, blockedMs: 650 },
    { sentMs: 1700, tookMs: 120, blockedMs: 0 },
  ];
  expect(lateReplies(watch(replies), 1000)).toEqual([{ fromMs: 1100, toMs: 1800 }]);
});

test('counts a slow reply as proven if a node responded meanwhile, but not if the node was as slow', () => {
  const recorded = responses([page(1), 1200, 8], [page(2), 3050, 600]);
  const late = [1000, 3000, 5000].map((fromMs) => ({ fromMs, toMs: fromMs + 700 }));
  expect(compareWithControls(late, recorded)).toEqual({ proven: [late[0]], refuted: [], othersMs: 8 });
});

test('attributes a slow reply to the link from this machine if a chat completed meanwhile', () => {
  const recorded = responses([chat(1), 1200, 90]);
  const late = [{ fromMs: 1000, toMs: 1700 }];
  expect(compareWithControls(late, recorded).refuted).toEqual(late);
});

test('compares chats that overlapped a slow reply with all other chats', () => {
  const recorded = responses([chat(1), 1100, 750], [chat(2), 2500, 40]);
  expect(medianChatDurations([{ fromMs: 1000, toMs: 1700 }], recorded)).toEqual({ met: 750, others: 40 });
  expect(medianChatDurations([], recorded)).toBeUndefined();
});

test('leaves the distance to Redis out of its replies, and out of the controls', () => {
  const replies = [
    { sentMs: 0, tookMs: 310, blockedMs: 0 },
    { sentMs: 1000, tookMs: 520, blockedMs: 0 },
  ];
  const late = lateReplies(watch(replies), 0, 300);
  expect(late).toEqual([{ fromMs: 1000, toMs: 1520, distanceMs: 300 }]);
  expect(compareWithControls(late, responses([page(1), 1050, 305])).proven).toEqual(late);
  expect(compareWithControls(late, responses([page(1), 1000, 450])).proven).toEqual([]);
});
