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
  if (failedChats.length === 0) return true;
  if (mayFailOnOtherNodesToo(view, failedChats)) return false;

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

/** True if another node fails these chats in the same way, or if the run cannot rule that out. The first chat stands for the kind of failure. */
function mayFailOnOtherNodesToo(view: RunView, failedChats: readonly JudgedCase[]): boolean {
  const [example] = failedChats;
  if (example === undefined) return false;
  const otherNodes = probedNodesOf(view).filter((node) => node !== example.cell.node && !brokenNodes(view).has(node));
  // A node that fails in this way for every kind of request is useless for the comparison.
  const comparableNodes = new Set(otherNodes.filter((node) => !failsRegardlessOfRequest(view, node, example)));
  const sameChats = failedChats.flatMap((chat) => sameChatOnEachNode(view, chat));
  const comparableChats = sameChats.filter(({ cell }) => comparableNodes.has(cell.node ?? ''));
  if (comparableChats.some((chat) => failsWithSameCode(chat, example))) return true;
  // If some nodes were left out, the failure may be cluster-wide. Only a chat that passes on a comparable node disproves that.
  const someNodeWasLeftOut = comparableNodes.size < otherNodes.length;
  return someNodeWasLeftOut && !comparableChats.some(isPassedCase);
}

/**
 * True if the node fails in the same way as `example` whatever the request is, so that no provider can be the cause.
 *
 * @example
 * The example is a chat that got no response. If `/health` on this node got no response either, the result is true.
 */
export function failsRegardlessOfRequest(view: RunView, node: string, example: JudgedCase): boolean {
  const nodeCases = directCasesOn(view, node);
  if (isClientRateLimited(example)) return nodeCases.some(isClientRateLimited);
  const sameFailures = nodeCases.filter((testCase) => failsWithSameCode(testCase, example));
  if (sameFailures.length === 0) return false;
  const failsWithoutProvider = !sameFailures.every(isChat);
  if (failsWithoutProvider) return true;
  // Only chats fail. If they are too slow, the node is slow as a whole unless some chat on it met its latency limit.
  const meetsSomeLatencyLimit = nodeCases.some((testCase) => isOfCheck(testCase, 'latency') && isPassedCase(testCase));
  return failedWith(example, 'too-slow') && !meetsSomeLatencyLimit;
}

/** True if the node or a proxy in front of it, as opposed to a provider, rate-limited the client. */
export function isClientRateLimited(testCase: JudgedCase): boolean {
  if (failedWith(testCase, 'rate-limited')) return dataString(testCase, 'by') === 'client';
  return failedWith(testCase, 'unexpected-status', 'gateway-error') && dataNumber(testCase, 'status') === 429;
}
