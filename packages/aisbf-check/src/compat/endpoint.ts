import type { EndpointId } from '../contracts/contract.js';
import type { CheckContext } from '../engine/check.js';
import type { Reading } from '../engine/endpoint.js';
import * as current from '../engine/endpoint.js';
import { attempt, canResume, type Judging } from '../engine/judging.js';
import type { Bearer, ProbeRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import type { Seen } from './earlier-check.js';

/** The progress of a legacy check in reading a value from a node. */
export type State<T> =
  /* The value has arrived. `evidence` lists the keys of the probes that supplied the value. */
  | { readonly kind: 'known'; readonly value: T; readonly evidence: readonly string[] }
  /* The probes in `ask` must still be sent. */
  | { readonly kind: 'pending'; readonly ask: readonly ProbeRequest[] }
  /* The value could not be read. The test should return the result in `verdict`. */
  | { readonly kind: 'lost'; readonly verdict: TestResult };

/** Runs a generator as far as the responses in `seen` allow, and returns the state that it reached. */
function stateOf<T>(helperCall: Judging<Reading<T>>, seen: Seen): State<T> {
  // A helper may end its test case early. `attempt` catches that, and returns the test result instead of a value.
  const generator = attempt(helperCall);
  let step = generator.next();
  while (step.done !== true) {
    const awaitedProbes = step.value;
    if (!canResume(seen, awaitedProbes)) return { kind: 'pending', ask: awaitedProbes };
    step = generator.next(seen);
  }
  const outcome = step.value;
  return outcome.kind === 'value' ? { kind: 'known', ...outcome.value } : { kind: 'lost', verdict: outcome.verdict };
}

function* readerAsReading(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<Bearer>> {
  const bearer = yield* current.readerOf(ctx, node, endpoint);
  return { value: bearer, evidence: [] };
}

type CurrentArguments = readonly [node: string, endpoint: EndpointId];
type LegacyArguments = readonly [seen: Seen, node: string, endpoint: EndpointId];

/** @deprecated Use `yield* readerOf(ctx, node, endpoint)` in `*judge`. */
export function readerOf(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<Bearer>;
/** Returns the credentials for reading an endpoint of a node. A public endpoint needs none. Any other gets the first global token that the node accepts. */
export function readerOf(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Bearer>;
export function readerOf(ctx: CheckContext, ...args: CurrentArguments | LegacyArguments): Judging<Bearer> | State<Bearer> {
  if (args.length === 2) return current.readerOf(ctx, ...args);
  const [seen, node, endpoint] = args;
  // Results are cached for each context object. `stateOf` may abandon the generator halfway, so the generator gets a copy of the context.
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
