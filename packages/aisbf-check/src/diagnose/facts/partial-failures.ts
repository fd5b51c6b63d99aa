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
  const chatsOnOtherNodes = directChats(view).filter(({ cell }) => cell.node !== failure.cell.node);
  return chatsOnOtherNodes.some((chat) => failsWithSameCode(chat, failure) && sharesProvider(chat));
}

/**
 * Decides whether the other nodes are free of the failure that these chats have on one node. `sample` is one of the chats.
 *
 * @example
 * A chat gets no response on aisbf-3. aisbf-2 also loses requests for `/health`, so its chats prove nothing. The result is true only if
 * the chat passes on aisbf-1. If no other node lost such requests, it would be enough that none fails the chat in the same way.
 */
function areOtherNodesUnaffected(view: RunView, failedChats: readonly JudgedCase[], sample: JudgedCase): boolean {
  // A broken node never responds or completes no chat. It has a fault of its own, and is treated as absent.
  const peers = probedNodesOf(view).filter((node) => node !== sample.cell.node && !brokenNodes(view).has(node));
  const comparablePeers = peers.filter((node) => !failsRegardlessOfRequest(view, node, sample));
  const sameChats = failedChats.flatMap((chat) => sameChatOnEachNode(view, chat));
  const chatsOnComparablePeers = sameChats.filter(({ cell }) => comparablePeers.includes(cell.node ?? ''));
  if (chatsOnComparablePeers.some((chat) => failsWithSameCode(chat, sample))) return false;
  if (comparablePeers.length === peers.length) return true;
  // Some peer has the same symptom whatever the request is, so it may be cluster-wide. Only a chat that passes disproves that.
  return chatsOnComparablePeers.some(isPassedCase);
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
  const sameFailures = nodeCases.filter((testCase) => failsWithSameCode(testCase, sample));
  if (sameFailures.length === 0) return false;
  const failsWithoutProvider = sameFailures.some((failure) => !isChat(failure));
  if (failsWithoutProvider) return true;
  // Only chats fail, which a provider can cause. The exception is slowness: if no chat meets its latency limit, the node as a whole is slow.
  const meetsSomeLatencyLimit = nodeCases.some((testCase) => isOfCheck(testCase, 'latency') && isPassedCase(testCase));
  return failedWith(sample, 'too-slow') && !meetsSomeLatencyLimit;
}

/** True if the node or a proxy in front of it, as opposed to a provider, rate-limited the client. */
export function isClientRateLimited(testCase: JudgedCase): boolean {
  if (failedWith(testCase, 'rate-limited')) return dataString(testCase, 'by') === 'client';
  return failedWith(testCase, 'unexpected-status', 'gateway-error') && dataNumber(testCase, 'status') === 429;
}
