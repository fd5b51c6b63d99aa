import type { CheckContext } from '../checks/core/check.js';
import { attempt, canResume, type Judging } from '../checks/core/judging.js';
import type { Reading } from '../checks/scenarios/endpoint.js';
import * as today from '../checks/scenarios/endpoint.js';
import type { EndpointId } from '../contracts/contract.js';
import type { Bearer, ProbeRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import type { Seen } from './earlier-check.js';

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
  const generator = attempt(work);
  for (let step = generator.next(); ; step = generator.next(seen)) {
    if (step.done === true)
      return step.value.kind === 'value' ? { kind: 'known', ...step.value.value } : { kind: 'lost', verdict: step.value.verdict };
    if (!canResume(seen, step.value)) return { kind: 'pending', ask: step.value };
  }
}

function* readerAsReading(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<Bearer>> {
  return { value: yield* today.readerOf(ctx, node, endpoint), evidence: [] };
}

type CurrentArguments = readonly [node: string, endpoint: EndpointId];
type LegacyArguments = readonly [seen: Seen, node: string, endpoint: EndpointId];

/** @deprecated Use `yield* readerOf(ctx, node, endpoint)` in `*judge`. */
export function readerOf(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<Bearer>;
/** Returns the credentials with which to read an endpoint of a node: none if it is public, and otherwise the first global identity that the node accepts. */
export function readerOf(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Bearer>;
export function readerOf(ctx: CheckContext, ...args: CurrentArguments | LegacyArguments): Judging<Bearer> | State<Bearer> {
  if (args.length === 2) return today.readerOf(ctx, ...args);
  const [seen, node, endpoint] = args;
  // The context is copied because test cases share cached work by context, and this generator may be abandoned halfway.
  return stateOf(readerAsReading({ ...ctx }, node, endpoint), seen);
}

/** @deprecated Use `yield* nodeEndpoint(ctx, node, endpoint)` in `*judge`. */
export function nodeEndpoint(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<unknown>;
/** Reads one of the contract's endpoints from a node, and returns its content. */
export function nodeEndpoint(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<unknown>>;
export function nodeEndpoint(ctx: CheckContext, ...args: CurrentArguments | LegacyArguments): Judging<Reading<unknown>> | State<unknown> {
  if (args.length === 2) return today.nodeEndpoint(ctx, ...args);
  const [seen, node, endpoint] = args;
  return stateOf(today.nodeEndpoint({ ...ctx }, node, endpoint), seen);
}
