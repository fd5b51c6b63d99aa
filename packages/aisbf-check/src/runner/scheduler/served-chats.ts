import type { Failover } from '../../engine/chat/failover.js';
import { testChatOf } from '../../engine/guard/accepted-chats.js';
import { isBalancerCopy, isMemberChat } from '../../model/chat-purpose.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** Remembers which nodes have served a test's chat through its route. Once all have, its chat through the balancer tests only the balancer. */
export class ServedChats {
  /** How long each node took, by the chat of a test. */
  readonly #msByChat = new Map<string | undefined, Map<string, number>>();

  /** @param failovers is empty if the chat has failed, or if the members of its route are unknown */
  record(request: HttpRequest, failovers: readonly Failover[], tookMs: number): void {
    const [failover] = failovers;
    if (request.to.kind !== 'node' || request.chat?.declared === undefined || isMemberChat(request)) return;
    // A member that was passed over needs its reset before the next chat reaches it.
    if (failover === undefined || failover.passedOver.length > 0) return;
    this.#msByChat.getOrInsert(testChatOf(request), new Map()).set(failover.node, tookMs);
  }

  /** For a spec's chat through the balancer that each of these nodes has served, returns the longest time that one of them took. */
  longestMsOf(request: HttpRequest, nodes: readonly string[]): number | undefined {
    const msByNode = isBalancerCopy(request) ? this.#msByChat.get(testChatOf(request)) : undefined;
    const times = nodes.flatMap((node) => msByNode?.get(node) ?? []);
    return times.length > 0 && times.length === nodes.length ? Math.max(...times) : undefined;
  }
}
