import type { CheckContext } from '../checks/core/check.js';
import { afterAll, type Judging, type Responses } from '../checks/core/judging.js';
import type { ChatHarm, ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import { phaseOf } from '../probe/scheduler/phase.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

const NO_RESPONSES: Seen = { get: () => undefined, all: () => [], still: true };

/** Adapts the responses for a legacy check. A probe that a stored record lacks was never sent, so the check gets undefined for it. */
const seenIn = (responses: Responses): Seen => ({
  get: (key) => (responses.lacks?.(key) === true ? undefined : responses.get(key)),
  all: () => responses.all(),
  still: true,
});

/**
 * Sends the probes of the lowest phase, and waits for all their responses, because a legacy check expects a complete round before it is called again.
 * Without probes, it waits until all other test cases have finished sending.
 */
function* sendRound(probes: readonly ProbeRequest[]): Judging<Responses> {
  if (probes.length === 0) return yield* afterAll();
  const phases = probes.map(phaseOf);
  const lowestPhase = Math.min(...phases);
  let pending = probes.filter((_, index) => phases[index] === lowestPhase);
  for (;;) {
    const responses: Responses = yield pending;
    pending = pending.filter(({ key }) => responses.get(key) === undefined);
    if (pending.length === 0) return responses;
  }
}

/**
 * Whether a probe is a chat with unknown providers. The runner would withhold it, also for every other check that needs the same chat. So it is
 * deferred until the other checks are done, because one that knows the providers may send it.
 */
const mustBeDeferred = ({ chat }: { readonly chat?: ChatHarm }): boolean => chat !== undefined && chat.providers === undefined;

interface PendingProbes {
  readonly probes: readonly ProbeRequest[];
  /** The error that `asks` threw. It may succeed later, when there are more responses. */
  readonly failure?: { readonly error: unknown };
}

/** Returns the probes that the check requests and that have no response yet. */
function pendingProbesOf(check: EarlierCheck, testCase: TestCase, ctx: CheckContext, seen: Seen): PendingProbes {
  try {
    return { probes: check.asks(testCase, ctx, seen).filter(({ key }) => seen.get(key) === undefined) };
  } catch (error) {
    return { probes: [], failure: { error } };
  }
}

function resultOf(check: EarlierCheck, testCase: TestCase, ctx: CheckContext, seen: Seen): TestResult {
  const result = check.judge(testCase, ctx, seen);
  try {
    const factors = check.factors?.(testCase, ctx, seen);
    return factors === undefined ? result : { ...result, factors };
  } catch {
    // Factors only group results in the diagnosis, so the result is valid without them.
    return result;
  }
}

/**
 * Runs a legacy check, which lists its probes in `asks`, as a generator check. It sends those probes round by round, until the check requests nothing
 * new and all other test cases have finished sending. Then it calls the check's `judge`.
 */
export function* judgeLegacyCheck(check: EarlierCheck, testCase: TestCase, ctx: CheckContext): Judging<TestResult> {
  let seen = NO_RESPONSES;
  // This is set only right after a round that waited for all other test cases.
  let finalResponses: Responses | undefined;
  for (;;) {
    const { probes, failure } = pendingProbesOf(check, testCase, ctx, seen);
    if (probes.length === 0 && finalResponses !== undefined) {
      // A live run throws, so that the faulty check is reported. A stored record (which has `lacks`) is still evaluated from what was sent.
      if (failure !== undefined && finalResponses.lacks === undefined) throw failure.error;
      return resultOf(check, testCase, ctx, seen);
    }
    const immediate = probes.filter((probe) => probe.kind !== 'http' || !mustBeDeferred(probe));
    const next = immediate.length > 0 || finalResponses === undefined ? immediate : probes;
    const responses = yield* sendRound(next);
    seen = seenIn(responses);
    if (next.some(({ key }) => responses.lacks?.(key) === true)) return resultOf(check, testCase, ctx, seen);
    finalResponses = next.length === 0 ? responses : undefined;
  }
}
