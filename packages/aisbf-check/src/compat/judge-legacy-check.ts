import type { CheckContext } from '../engine/check.js';
import { afterAll, type Judging, type Responses } from '../engine/judging.js';
import type { ChatHarm, ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import { phaseOf } from '../probe/scheduler/phase.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

const NO_RESPONSES: Seen = { get: () => undefined, all: () => [], still: true };

/** The runner can also replay a stored run. Only then do the responses have the method `lacks`. */
const isReplay = (responses: Responses): boolean => responses.lacks !== undefined;

const isMissingFromReplay = (responses: Responses, key: string): boolean => responses.lacks?.(key) === true;

/** Adapts the responses for a legacy check, which expects undefined for a missing response. The runner would return a placeholder. */
const toLegacyResponses = (responses: Responses): Seen => ({
  get: (key) => (isMissingFromReplay(responses, key) ? undefined : responses.get(key)),
  all: () => responses.all(),
  still: true,
});

/**
 * Sends one round of probes and waits for all their responses. Each probe belongs to a numbered phase of the run, and only the probes
 * of the earliest phase are sent. An empty round waits until all other test cases have finished sending.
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
 * Whether a probe is a chat that does not list the providers that it may reach. The runner would refuse to send this chat, even for other
 * checks that need it too. So the chat is deferred: another check may request the same chat and list the providers.
 */
const mustBeDeferred = ({ chat }: { readonly chat?: ChatHarm }): boolean => chat !== undefined && chat.providers === undefined;

interface PendingProbes {
  readonly probes: readonly ProbeRequest[];
  /** Set if `asks` threw. A later call, with more responses, may still succeed. */
  readonly failure?: { readonly error: unknown };
}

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
 * Runs a legacy check as a generator. It sends the check's probes round by round. When the check requests nothing new and all other
 * test cases have finished sending, it calls the check's `judge`.
 */
export function* judgeLegacyCheck(check: EarlierCheck, testCase: TestCase, ctx: CheckContext): Judging<TestResult> {
  let seen = NO_RESPONSES;
  // Holds the responses if the last round was empty, and so waited for all other test cases. Otherwise it is undefined.
  let finalResponses: Responses | undefined;
  for (;;) {
    const { probes, failure } = pendingProbesOf(check, testCase, ctx, seen);
    if (probes.length === 0 && finalResponses !== undefined) {
      // A live run throws, so that the faulty check is reported. A replay still evaluates the stored responses.
      if (failure !== undefined && !isReplay(finalResponses)) throw failure.error;
      return resultOf(check, testCase, ctx, seen);
    }
    const immediate = probes.filter((probe) => probe.kind !== 'http' || !mustBeDeferred(probe));
    const isTimeForDeferred = immediate.length === 0 && finalResponses !== undefined;
    const round = isTimeForDeferred ? probes : immediate;
    const responses = yield* sendRound(round);
    seen = toLegacyResponses(responses);
    if (round.some(({ key }) => isMissingFromReplay(responses, key))) return resultOf(check, testCase, ctx, seen);
    finalResponses = round.length === 0 ? responses : undefined;
  }
}
