import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { isTimedOut, type Ledger, type Ledgers } from './ledger.js';
import { isStoreHanging } from './shortened-timeouts.js';

// A node goes on with a request that its client has given up, and may serve nothing else meanwhile. If the run gave up a request and the
// node has not responded since, the node is "stuck". A ledger is the run's log of its requests to one target.

/**
 * Skips a request that would wait for a stuck node, if the cause lies elsewhere: in a store (MySQL or Redis) or in a provider. The time-out
 * of that request would wrongly accuse the node or the balancer.
 * @example
 * Chats over `alpha` timed out on `aisbf-1` and `aisbf-2`, and neither has responded since. A built-in read of `aisbf-1` is skipped.
 */
export function skipIfStuck(ledgers: Ledgers, request: HttpRequest): Outcome | undefined {
  // The steps of the user's own tests (specs) are always sent, and so is a write, which may be the clean-up of an earlier one.
  const isFromSpec = request.step !== undefined;
  const isWrite = request.chat === undefined && request.effect !== 'read';
  if (isFromSpec || isWrite) return undefined;
  // A hanging store explains the time-outs of the nodes, whether or not they are known to be stuck.
  const hasBalancerLostMostNodes = request.to.kind === 'balancer' && haveMostNodesJustTimedOut(ledgers);
  if (hasBalancerLostMostNodes && isStoreHanging(ledgers)) {
    return withheldOutcome('waited-too-long', 'a store hangs, and most nodes behind the balancer have stopped responding');
  }
  const stuckNode = ledgers.sharingNodeWith(request).find((node) => isStuckOnDependency(ledgers, node));
  return stuckNode && withheldOutcome('waited-too-long', `${stuckNode.name} is still busy with a request that this run abandoned`);
}

function haveMostNodesJustTimedOut({ nodes, cluster }: Ledgers): boolean {
  const lastRequests = nodes.flatMap(({ ended }) => ended.at(-1) ?? []);
  return lastRequests.filter(isTimedOut).length > cluster.nodes.length / 2;
}

/** A store is the likely cause if it hangs for this tool too. A provider is the likely cause if another node is stuck on it too. */
function isStuckOnDependency(ledgers: Ledgers, node: Ledger): boolean {
  // `stuckOn` is the request that the run gave up.
  if (node.stuckOn === undefined) return false;
  if (isStoreHanging(ledgers)) return true;
  const otherNodes = ledgers.nodes.filter((other) => other !== node);
  const awaitedByOthers = otherNodes.flatMap(awaitedProviders);
  return awaitedProviders(node).some((provider) => awaitedByOthers.includes(provider));
}

/** Returns the providers of the chat on which a node is stuck. A chat through the balancer does not count, because its node is unknown. */
function awaitedProviders({ stuckOn }: Ledger): readonly string[] {
  if (stuckOn?.to.kind !== 'node') return [];
  return stuckOn.chat?.providers ?? [];
}
