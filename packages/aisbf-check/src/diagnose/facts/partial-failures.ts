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
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange, exchangesWith } from './exchanges.js';
import { brokenNodes, timedOut } from './node-states.js';

/** True if the node or a proxy in front of it, as opposed to a provider, rate-limited the client. */
export const isClientRateLimited = (testCase: JudgedCase): boolean =>
  (failedWith(testCase, 'rate-limited') && dataString(testCase, 'by') === 'client') ||
  (failedWith(testCase, 'unexpected-status', 'gateway-error') && dataNumber(testCase, 'status') === 429);

/** True if the node fails in the same way as `example` regardless of the request, so that no provider can be the cause. */
export function failsRegardlessOfRequest(view: RunView, node: string, example: JudgedCase): boolean {
  const nodeCases = directCasesOn(view, node);
  if (isClientRateLimited(example)) return nodeCases.some(isClientRateLimited);
  const sameFailures = nodeCases.filter((testCase) => failsWithSameCode(testCase, example));
  const failsWithoutProvider = sameFailures.some((testCase) => !isChat(testCase));
  const isAlwaysSlow =
    failedWith(example, 'too-slow') && !nodeCases.some((testCase) => isOfCheck(testCase, 'latency') && isPassedCase(testCase));
  return failsWithoutProvider || (isAlwaysSlow && sameFailures.length > 0);
}

const countProviders = (chats: readonly JudgedCase[]): number =>
  unique(chats.map((testCase) => testCase.factors.provider ?? dataString(testCase, 'provider') ?? `route ${testCase.cell.route}`)).length;

/** True if the chat of a test case timed out, and so did a chat over one of its providers on another node, in whichever route. */
function failsAtItsProviderElsewhere(view: RunView, failure: JudgedCase): boolean {
  const failsAlike = (chat: JudgedCase): boolean =>
    failsWithSameCode(chat, failure) && providersOf(chat).some((provider) => providersOf(failure).includes(provider));
  return timedOut(failure) && directChats(view).some((chat) => chat.cell.node !== failure.cell.node && failsAlike(chat));
}

/** True if these failures of one node are specific to that node. Failed chats are compared with the same chats on other working nodes. */
export function areNodeSpecificFailures(view: RunView, failures: readonly JudgedCase[]): boolean {
  if (failures.length > 0 && failures.every((failure) => failsAtItsProviderElsewhere(view, failure))) return false;
  const chats = failures.filter(isChat);
  const [example] = chats;
  if (example === undefined) return true;
  const otherNodes = probedNodesOf(view).filter((node) => node !== example.cell.node && !brokenNodes(view).has(node));
  // A node that fails in this way for every kind of request is useless for the comparison.
  const comparableNodes = new Set(otherNodes.filter((node) => !failsRegardlessOfRequest(view, node, example)));
  const comparableChats = chats
    .flatMap((testCase) => sameChatOnEachNode(view, testCase))
    .filter(({ cell }) => comparableNodes.has(cell.node ?? ''));
  if (comparableChats.some((chat) => failsWithSameCode(chat, example))) return false;
  // If some nodes were left out, the failure may be cluster-wide. A chat must then pass on a comparable node.
  if (comparableNodes.size < otherNodes.length && !comparableChats.some(isPassedCase)) return false;
  // If only the chats of one of several providers fail, that provider may be the cause.
  const hasFailuresBesidesChats = failures.length > chats.length;
  return countProviders(chats) > 1 || countProviders(directChats(view)) === 1 || hasFailuresBesidesChats;
}

export const requestEndTimesOf = (view: RunView, { verdict }: JudgedCase): readonly number[] =>
  verdict.evidence.flatMap((key) => view.seen.get(key) ?? []).map(({ atMs, durationMs }) => atMs + durationMs);

/** An outage of a node is assumed to last at least this long. */
const MIN_OUTAGE_MS = 500;

/** True if an outage of the node may have truncated the response: the node served no request right afterwards. */
export function isCutByOutage(view: RunView, testCase: JudgedCase, node = ''): boolean {
  const endMs = decisiveExchange(view, testCase)?.toMs;
  const outageCase = directCasesOn(view, node).find((nodeCase) => dataString(nodeCase, 'pattern') === 'outages');
  if (endMs === undefined || outageCase === undefined) return false;
  // The node must stay silent for MIN_OUTAGE_MS. The period is shorter if a request of `outageCase` ends earlier.
  const laterEndTimesMs = requestEndTimesOf(view, outageCase).filter((ms) => ms >= endMs);
  const silentUntilMs = Math.min(endMs + MIN_OUTAGE_MS, ...laterEndTimesMs);
  return !exchangesWith(view, node).some(({ fromMs, toMs }) => fromMs >= endMs && toMs <= silentUntilMs);
}
