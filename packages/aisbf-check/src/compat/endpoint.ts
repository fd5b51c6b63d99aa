import type { CheckContext } from '../checks/core/check.js';
import { attempt, canResume, type Judging } from '../checks/core/judging.js';
import type { Reading } from '../checks/scenarios/endpoint.js';
import * as current from '../checks/scenarios/endpoint.js';
import type { EndpointId } from '../contracts/contract.js';
import type { Bearer, ProbeRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import type { Seen } from './earlier-check.js';

// Offers two helpers for custom checks, `readerOf` and `nodeEndpoint`, in both the current and the legacy form.
// - A current check evaluates a test case in the generator `*judge`. Its helpers are generators too (`Judging`), which yield probes (requests).
// - A legacy check passes the responses received so far (`seen`), and gets a `State` back.
// A `Reading` is a value with its evidence, the keys of the probes that it came from. A `Bearer` says which token to send.

/**
 * The state of a read in a legacy check. `known` has the value, and `pending` has the probes that must still be sent. `lost` means that the read
 * failed, and has the result that the test case should return.
 */
export type State<T> =
  | { readonly kind: 'known'; readonly value: T; readonly evidence: readonly string[] }
  | { readonly kind: 'pending'; readonly ask: readonly ProbeRequest[] }
  | { readonly kind: 'lost'; readonly verdict: TestResult };

/** Runs a generator as far as the responses in `seen` allow, and returns the state that it reached. */
function stateOf<T>(work: Judging<Reading<T>>, seen: Seen): State<T> {
  // `attempt` makes the generator return a result of the kind `ended` where it would end the test case early.
  const generator = attempt(work);
  let step = generator.next();
  while (step.done !== true) {
    const awaitedProbes = step.value;
    if (!canResume(seen, awaitedProbes)) return { kind: 'pending', ask: awaitedProbes };
    step = generator.next(seen);
  }
  const outcome = step.value;
  return outcome.kind === 'value' ? { kind: 'known', ...outcome.value } : { kind: 'lost', verdict: outcome.verdict };
}

/** Wraps the result of `readerOf` in a `Reading`, which is what `stateOf` takes. */
function* readerAsReading(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<Bearer>> {
  const bearer = yield* current.readerOf(ctx, node, endpoint);
  return { value: bearer, evidence: [] };
}

type CurrentArguments = readonly [node: string, endpoint: EndpointId];
type LegacyArguments = readonly [seen: Seen, node: string, endpoint: EndpointId];

/** @deprecated Use `yield* readerOf(ctx, node, endpoint)` in `*judge`. */
export function readerOf(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<Bearer>;
/** Returns the credentials with which to read an endpoint of a node: none if it is public, and otherwise the first global identity that the node accepts. */
export function readerOf(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Bearer>;
export function readerOf(ctx: CheckContext, ...args: CurrentArguments | LegacyArguments): Judging<Bearer> | State<Bearer> {
  if (args.length === 2) return current.readerOf(ctx, ...args);
  const [seen, node, endpoint] = args;
  // Test cases with the same context object share cached work. This generator may be abandoned halfway, so it gets a copy.
  return stateOf(readerAsReading({ ...ctx }, node, endpoint), seen);
}

/** @deprecated Use `yield* nodeEndpoint(ctx, node, endpoint)` in `*judge`. */
export function nodeEndpoint(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<unknown>;
/** Reads one of AISBF's known endpoints, such as `health`, from a node, and returns its content. */
export function nodeEndpoint(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<unknown>>;
export function nodeEndpoint(ctx: CheckContext, ...args: CurrentArguments | LegacyArguments): Judging<Reading<unknown>> | State<unknown> {
  if (args.length === 2) return current.nodeEndpoint(ctx, ...args);
  const [seen, node, endpoint] = args;
  return stateOf(current.nodeEndpoint({ ...ctx }, node, endpoint), seen);
}
