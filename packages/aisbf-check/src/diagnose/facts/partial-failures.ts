import { partition } from 'es-toolkit';
import {
  dataNumber,
  dataString,
  directCasesOn,
  directChats,
  failedWith,
  failsWithSameCode,
  isChat,
  isOfCheck,
  isPassedCase,
  probedNodesOf,
  providersOf,
  sameChatOnEachNode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { brokenNodes, timedOut } from './node-states.js';
import { countProviders } from './nodes-failing-chats.js';

// A direct test case or chat goes to a node's own address, and not through the balancer.

/**
 * Decides whether the failures of one node are that node's fault. A failed chat may also be the fault of its provider, so failed chats
 * are compared with the same chats on the other working nodes.
 *
 * @example
 * Chats with alpha and with beta fail on aisbf-3, and pass on aisbf-1: true.
 * Only the chats with beta fail on aisbf-3, while those with alpha pass: false, because beta may be the cause.
 */
export function areNodeSpecificFailures(view: RunView, failures: readonly JudgedCase[]): boolean {
  const providersHang = failures.length > 0 && failures.every((failure) => providerTimesOutElsewhereToo(view, failure));
  if (providersHang) return false;
  const failedChats = failures.filter(isChat);
  // Callers pass failures of one kind on one node, so the first chat can stand for all.
  const [sample] = failedChats;
  const involvesNoProvider = sample === undefined;
  if (involvesNoProvider) return true;
  if (!areOtherNodesUnaffected(view, failedChats, sample)) return false;

  // The chats fail only on this node. If they are just those of one provider among several, that provider may still be the cause.
  const alsoFailsWithoutProvider = failures.length > failedChats.length;
  const failsWithSeveralProviders = countProviders(failedChats) > 1;
  const runHasOneProvider = countProviders(directChats(view)) === 1;
  return alsoFailsWithoutProvider || failsWithSeveralProviders || runHasOneProvider;
}

/** True if the test case timed out, and a chat with one of its providers got no response on another node either, in whichever route. */
function providerTimesOutElsewhereToo(view: RunView, failure: JudgedCase): boolean {
  if (!timedOut(failure)) return false;
  const providers = providersOf(failure);
  const sharesProvider = (chat: JudgedCase): boolean => providersOf(chat).some((provider) => providers.includes(provider));
  const chatsOnOtherNodes = directChats(view).filter(({ test }) => test.node !== failure.test.node);
  return chatsOnOtherNodes.some((chat) => failsWithSameCode(chat, failure) && sharesProvider(chat));
}

/**
 * Decides whether the other nodes are free of the failure that these chats have on one node. `sample` is one of the chats.
 *
 * @example
 * A chat gets no response on aisbf-3, and aisbf-2 loses even requests for `/health`. The result is true only if the chat passes on aisbf-1.
 */
function areOtherNodesUnaffected(view: RunView, failedChats: readonly JudgedCase[], sample: JudgedCase): boolean {
  // A broken node never responds or completes no chat. That is already known as a fault of that node, so it says nothing about this one.
  const otherNodes = probedNodesOf(view).filter((node) => node !== sample.test.node && !brokenNodes(view).has(node));
  const [nodesWithSameSymptom, healthyNodes] = partition(otherNodes, (node) => failsRegardlessOfRequest(view, node, sample));
  const sameChats = failedChats.flatMap((chat) => sameChatOnEachNode(view, chat));
  const chatsOnHealthyNodes = sameChats.filter(({ test }) => healthyNodes.includes(test.node ?? ''));
  if (chatsOnHealthyNodes.some((chat) => failsWithSameCode(chat, sample))) return false;
  // A symptom that a second node shares may be cluster-wide. Only a chat that passes somewhere disproves that.
  const mayBeClusterWide = nodesWithSameSymptom.length > 0;
  return mayBeClusterWide ? chatsOnHealthyNodes.some(isPassedCase) : true;
}

/**
 * True if the node has the same kind of failure as `sample` for a reason that no provider can cause.
 *
 * @example
 * The sample is a chat that got no response. If `/health` on this node got no response either, the result is true.
 */
export function failsRegardlessOfRequest(view: RunView, node: string, sample: JudgedCase): boolean {
  const nodeCases = directCasesOn(view, node);
  // A client rate limit counts a caller's requests before they reach a route, so even a single such rejection involves no provider.
  if (isClientRateLimited(sample)) return nodeCases.some(isClientRateLimited);
  const sameFailures = nodeCases.filter((judged) => failsWithSameCode(judged, sample));
  if (sameFailures.length === 0) return false;
  const failsWithoutProvider = sameFailures.some((failure) => !isChat(failure));
  if (failsWithoutProvider) return true;
  // Only chats fail, which a provider can cause. The exception is slowness: if no chat meets its latency limit, the node as a whole is slow.
  const meetsSomeLatencyLimit = nodeCases.some((judged) => isOfCheck(judged, 'latency') && isPassedCase(judged));
  return failedWith(sample, 'too-slow') && !meetsSomeLatencyLimit;
}

/** True if the node or a proxy in front of it, as opposed to a provider, rate-limited the client. */
export function isClientRateLimited(judged: JudgedCase): boolean {
  if (failedWith(judged, 'rate-limited')) return dataString(judged, 'by') === 'client';
  return failedWith(judged, 'unexpected-status', 'gateway-error') && dataNumber(judged, 'status') === 429;
}
