import type { CheckContext } from '../checks/core/check.js';
import { afterAll, type Judging, type Responses } from '../checks/core/judging.js';
import type { ChatHarm, ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import { phaseOf } from '../probe/scheduler/phase.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

const NOTHING: Seen = { get: () => undefined, all: () => [], still: true };

/** What a record lacks was never sent: such a check is to find nothing in its place. */
const seenIn = (responses: Responses): Seen => ({
  get: (key) => (responses.lacks?.(key) === true ? undefined : responses.get(key)),
  all: () => responses.all(),
  still: true,
});

/** Sends the probes of the first phase among these and waits for all of them: they came back together, before the check was called again. */
function* oneRound(probes: readonly ProbeRequest[]): Judging<Responses> {
  if (probes.length === 0) return yield* afterAll();
  const phases = probes.map(phaseOf);
  const first = Math.min(...phases);
  let open = probes.filter((_, at) => phases[at] === first);
  for (;;) {
    const responses: Responses = yield open;
    open = open.filter(({ key }) => responses.get(key) === undefined);
    if (open.length === 0) return responses;
  }
}

/**
 * A chat whose providers are unknown is withheld, and that then holds for every check that wants the same chat. So it waits until the others
 * are done: one that knows the providers may have sent it.
 */
const isLeftToOthers = ({ chat }: { readonly chat?: ChatHarm }): boolean => chat !== undefined && chat.providers === undefined;

interface Wanted {
  readonly probes: readonly ProbeRequest[];
  /** Why it could not say. With more responses it may go on. */
  readonly failure?: { readonly error: unknown };
}

/** The probes that it wants and that have no response. */
function wantedBy(check: EarlierCheck, testCase: TestCase, ctx: CheckContext, seen: Seen): Wanted {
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
    // They only group results: this one stands without them.
    return result;
  }
}

/** Judges a test case of a check that lists its probes: round after round, until nothing in the list is new and nobody else sends any. */
export function* judgeEarlier(check: EarlierCheck, testCase: TestCase, ctx: CheckContext): Judging<TestResult> {
  let seen = NOTHING;
  let last: Responses | undefined;
  for (;;) {
    const { probes, failure } = wantedBy(check, testCase, ctx, seen);
    if (probes.length === 0 && last !== undefined) {
      // A run names the check that is at fault. Its record is judged by what was sent all the same.
      if (failure !== undefined && last.lacks === undefined) throw failure.error;
      return resultOf(check, testCase, ctx, seen);
    }
    const own = probes.filter((probe) => probe.kind !== 'http' || !isLeftToOthers(probe));
    const next = own.length > 0 || last === undefined ? own : probes;
    const responses = yield* oneRound(next);
    seen = seenIn(responses);
    if (next.some(({ key }) => responses.lacks?.(key) === true)) return resultOf(check, testCase, ctx, seen);
    last = next.length === 0 ? responses : undefined;
  }
}
