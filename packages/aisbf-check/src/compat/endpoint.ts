import type { CheckContext } from '../checks/core/check.js';
import { attempt, canGoOn, type Judging } from '../checks/core/judging.js';
import type { Reading } from '../checks/scenarios/endpoint.js';
import * as today from '../checks/scenarios/endpoint.js';
import type { EndpointId } from '../contracts/contract.js';
import type { Bearer, ProbeRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import type { Seen } from './earlier-check.js';

/** Something to be read of the cluster: known, still to be probed, or not to be had, with the result that follows. */
export type State<T> =
  | { readonly kind: 'known'; readonly value: T; readonly evidence: readonly string[] }
  | { readonly kind: 'pending'; readonly ask: readonly ProbeRequest[] }
  | { readonly kind: 'lost'; readonly verdict: TestResult };

/** How far work comes with the responses that are there. */
function stateOf<T>(work: Judging<Reading<T>>, seen: Seen): State<T> {
  const trying = attempt(work);
  for (let step = trying.next(); ; step = trying.next(seen)) {
    if (step.done === true)
      return step.value.kind === 'value' ? { kind: 'known', ...step.value.value } : { kind: 'lost', verdict: step.value.verdict };
    if (!canGoOn(seen, step.value)) return { kind: 'pending', ask: step.value };
  }
}

function* readerAlone(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<Bearer>> {
  return { value: yield* today.readerOf(ctx, node, endpoint), evidence: [] };
}

type Today = readonly [node: string, endpoint: EndpointId];
type Earlier = readonly [seen: Seen, node: string, endpoint: EndpointId];

/** @deprecated Use `yield* readerOf(ctx, node, endpoint)` in `*judge`. */
export function readerOf(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<Bearer>;
/** Who reads an endpoint of a node: nobody where it is open, else the first global identity that the node accepts. */
export function readerOf(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Bearer>;
export function readerOf(ctx: CheckContext, ...words: Today | Earlier): Judging<Bearer> | State<Bearer> {
  if (words.length === 2) return today.readerOf(ctx, ...words);
  const [seen, node, endpoint] = words;
  // With a context of its own: what test cases of a run share must not be taken along half the way.
  return stateOf(readerAlone({ ...ctx }, node, endpoint), seen);
}

/** @deprecated Use `yield* nodeEndpoint(ctx, node, endpoint)` in `*judge`. */
export function nodeEndpoint(ctx: CheckContext, seen: Seen, node: string, endpoint: EndpointId): State<unknown>;
/** A contract endpoint of one node. */
export function nodeEndpoint(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<unknown>>;
export function nodeEndpoint(ctx: CheckContext, ...words: Today | Earlier): Judging<Reading<unknown>> | State<unknown> {
  if (words.length === 2) return today.nodeEndpoint(ctx, ...words);
  const [seen, node, endpoint] = words;
  return stateOf(today.nodeEndpoint({ ...ctx }, node, endpoint), seen);
}
