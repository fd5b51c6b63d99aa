import type { CheckContext } from '../checks/core/check.js';
import { afterAll, type Judging, type Responses } from '../checks/core/judging.js';
import type { ChatHarm, ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import { phaseOf } from '../probe/scheduler/phase.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

// Runs a legacy check in the current runner. A legacy check lists its probes (requests) in `asks`, and evaluates the responses (`seen`)
// in `judge`. The runner expects a generator (`Judging`) instead, which yields probes and is resumed with the responses.

const NO_RESPONSES: Seen = { get: () => undefined, all: () => [], still: true };

/** Adapts the responses for a legacy check. When a stored run is evaluated, a probe that its record `lacks` gets undefined, not a placeholder. */
const toLegacyResponses = (responses: Responses): Seen => ({
  get: (key) => (responses.lacks?.(key) === true ? undefined : responses.get(key)),
  all: () => responses.all(),
  still: true,
});

/**
 * Sends one round of probes, and waits for all their responses, because a legacy check expects complete rounds. The runner sends probes
 * in numbered phases, and a round holds only those of the earliest phase. Without probes, it waits until all other test cases have
 * finished sending.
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
 * Whether a probe is a chat that does not say which providers it may reach. The runner refuses to send such a chat, and that refusal would
 * also hit every other check that needs the same chat. So the probe waits until the other checks are done: one of them may know the providers.
 */
const mustBeDeferred = ({ chat }: { readonly chat?: ChatHarm }): boolean => chat !== undefined && chat.providers === undefined;

interface PendingProbes {
  readonly probes: readonly ProbeRequest[];
  /** Set if `asks` threw. A later call, with more responses, may still succeed. */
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
    // Factors, such as the provider used, only help the diagnosis to group results. The result is valid without them.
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
      // A live run throws, so that the faulty check is reported. A stored run is still evaluated from what was sent.
      const isLiveRun = finalResponses.lacks === undefined;
      if (failure !== undefined && isLiveRun) throw failure.error;
      return resultOf(check, testCase, ctx, seen);
    }
    const immediate = probes.filter((probe) => probe.kind !== 'http' || !mustBeDeferred(probe));
    const isTimeForDeferred = immediate.length === 0 && finalResponses !== undefined;
    const round = isTimeForDeferred ? probes : immediate;
    const responses = yield* sendRound(round);
    seen = toLegacyResponses(responses);
    const isMissingFromRecord = round.some(({ key }) => responses.lacks?.(key) === true);
    if (isMissingFromRecord) return resultOf(check, testCase, ctx, seen);
    finalResponses = round.length === 0 ? responses : undefined;
  }
}
