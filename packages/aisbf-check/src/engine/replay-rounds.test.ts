import { describe, expect, it } from 'vitest';
import type { Observation } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import { afterAll, type Judging, observe } from './judging.js';
import { replayRounds } from './replay-rounds.js';

const requestOf = (key: string): HttpRequest => ({
  kind: 'http',
  key,
  effect: 'read',
  factors: {},
  to: { kind: 'balancer' },
  bearer: { kind: 'none' },
  method: 'GET',
  path: '/',
});

const inRound = (round: number, key: string): Observation => ({
  question: requestOf(key),
  outcome: { kind: 'answered', answer: { kind: 'http', status: 200, headers: {}, body: '', truncated: false, headersMs: 1 } },
  attempt: 1,
  round,
  at: '',
  atMs: round * 100,
  durationMs: 1,
});

const keysOf = (all: Iterable<Observation>): readonly string[] => [...all].map(({ question }) => question.key);

function* sends(...keys: readonly string[]): Judging<string> {
  for (const key of keys) yield* observe(requestOf(key));
  return keys.join(' ');
}

/** Waits for the probes of all other generators, then sends a follow-up probe. */
function* looksCloser(): Judging<string> {
  const before = keysOf((yield* afterAll()).all());
  yield* observe(requestOf('closer'));
  return before.join(' ');
}

const record = [inRound(1, 'a'), inRound(1, 'b'), inRound(2, 'c'), inRound(3, 'closer')];

describe('replaying the rounds of a record', () => {
  it('does not show a generator the probes that were sent because of its result', () => {
    expect(replayRounds([looksCloser(), sends('a', 'c'), sends('b')], record)).toEqual([
      { kind: 'value', value: 'a b c', missing: 0 },
      { kind: 'value', value: 'a c', missing: 0 },
      { kind: 'value', value: 'b', missing: 0 },
    ]);
  });

  it('counts missing probes for the generator that requested them', () => {
    expect(replayRounds([sends('a', 'unheard of'), sends('b')], record)).toEqual([
      { kind: 'value', value: 'a unheard of', missing: 1 },
      { kind: 'value', value: 'b', missing: 0 },
    ]);
  });

  it('continues without a generator that throws, at any step', () => {
    function* throws(first: readonly string[]): Judging<string> {
      yield* sends(...first);
      throw new Error('no such column');
    }
    const replayed = replayRounds([throws([]), throws(['a']), sends('c')], record);
    expect(replayed.map((one) => (one.kind === 'threw' ? String(one.error) : one.value))).toEqual([
      'Error: no such column',
      'Error: no such column',
      'c',
    ]);
  });
});
