import { expect, it } from 'vitest';
import { context } from '../../../../testing/checks/context.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { replay } from '../../../engine/check-driver.js';
import { notSentPlaceholder } from '../../../engine/not-sent.js';
import type { Outcome } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';
import { findStrayReader } from './stray-reader.js';

/** @param reads whether the stray key is read while this request is in flight */
function readerWhere(reads: (request: ProbeRequest) => boolean, isDenied = false) {
  const ctx = context();
  const ours = ctx.cluster.redis?.cachePrefix ?? '';
  let idleSeconds = 60;
  function outcomeOf(request: ProbeRequest): Outcome {
    if (request.kind === 'http') idleSeconds += (request.pauseMs ?? 0) / 1000;
    if (reads(request)) idleSeconds = 0;
    if (request.kind !== 'redis') return answered(200, {});
    const { op } = request;
    if (op.name === 'scan')
      return { kind: 'answered', answer: { kind: 'redis', keys: [ours, 'blue:'].map((prefix) => op.pattern.replace('*', prefix)) } };
    return isDenied ? unanswered('store-denied') : { kind: 'answered', answer: { kind: 'redis', idleSeconds } };
  }
  return replay(findStrayReader(ctx, [ours]), { get: () => undefined, all: () => [] }, (request) => ({
    ...notSentPlaceholder(request),
    outcome: outcomeOf(request),
  })).value;
}

const isChatOnN2 = ({ effect, factors }: ProbeRequest): boolean => effect === 'spends' && factors.node === 'n2';

it('names the node whose chats read the key', () => {
  expect(readerWhere(isChatOnN2)).toEqual({ faultyNode: 'n2', prefix: 'blue:' });
});

it('names no node for leftover keys, a busy neighbour, a coincidence, or without the permission', () => {
  let chats = 0;
  expect(readerWhere(() => false)).toBeUndefined();
  expect(readerWhere(() => true)).toBeUndefined();
  expect(readerWhere((request) => isChatOnN2(request) && ++chats === 1)).toBeUndefined();
  expect(readerWhere(isChatOnN2, true)).toBeUndefined();
});
