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
  sameChatOnEachNode,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange, exchangesWith } from './gateway-responses.js';
import { brokenNodes } from './node-states.js';

// Decides whether failures are the fault of one node, or have a cause that all nodes share, such as a provider.

/** True if the node or a proxy in front of it, as opposed to a provider, rate-limited the client. */
export const isClientRateLimited = (testCase: JudgedCase): boolean =>
  (failedWith(testCase, 'rate-limited') && dataString(testCase, 'by') === 'client') ||
  (failedWith(testCase, 'unexpected-status', 'gateway-error') && dataNumber(testCase, 'status') === 429);

/** True if the node fails in the same way as `example` regardless of the request, so that no provider can be the cause. */
export function failsRegardlessOfRequest(view: RunView, node: string, example: JudgedCase): boolean {
  const nodeCases = directCasesOn(view, node);
  if (isClientRateLimited(example)) return nodeCases.some(isClientRateLimited);
  const sameFailures = nodeCases.filter((testCase) => failsWithSameCode(testCase, example));
  // A failure of a request that is no chat involves no provider. Slow chats count too, if the node passes no latency test.
  const isNeverInTime =
    failedWith(example, 'too-slow') && !nodeCases.some((testCase) => isOfCheck(testCase, 'latency') && isPassedCase(testCase));
  return sameFailures.some((testCase) => isNeverInTime || !isChat(testCase));
}

const countProviders = (chats: readonly JudgedCase[]): number =>
  unique(chats.map((testCase) => testCase.factors.provider ?? dataString(testCase, 'provider') ?? `route ${testCase.cell.route}`)).length;

/** True if these failures of one node are specific to that node. Failed chats are compared with the same chats on other working nodes. */
export function areNodeSpecificFailures(view: RunView, failures: readonly JudgedCase[]): boolean {
  const chats = failures.filter(isChat);
  const [first] = chats;
  if (first === undefined) return true;
  const others = probedNodesOf(view).filter((node) => node !== first.cell.node && !brokenNodes(view).has(node));
  // Controls are the nodes to compare with. A node that has the same failure for every kind of request is not suitable.
  const controls = new Set(others.filter((node) => !failsRegardlessOfRequest(view, node, first)));
  const controlChats = chats.flatMap((testCase) => sameChatOnEachNode(view, testCase)).filter(({ cell }) => controls.has(cell.node ?? ''));
  if (controlChats.some((chat) => failsWithSameCode(chat, first))) return false;
  // If some nodes were unsuitable, a chat must pass on a control to show that the failure is not cluster-wide.
  if (controls.size < others.length && !controlChats.some(isPassedCase)) return false;
  // If only the chats of one of several providers fail, that provider may be the cause.
  const hasFailuresBesidesChats = failures.length > chats.length;
  return countProviders(chats) > 1 || countProviders(directChats(view)) === 1 || hasFailuresBesidesChats;
}

/** Returns the times at which the requests of a test case ended. */
export const requestEndTimesOf = (view: RunView, { verdict }: JudgedCase): readonly number[] =>
  verdict.evidence.flatMap((key) => view.seen.get(key) ?? []).map(({ atMs, durationMs }) => atMs + durationMs);

/** A node that goes down stays down for at least this long. */
const MIN_OUTAGE_MS = 500;

/** True if an outage of the node may have truncated the response: the node served no request right afterwards. */
export function isCutByOutage(view: RunView, testCase: JudgedCase, node = ''): boolean {
  const endMs = decisiveExchange(view, testCase)?.toMs;
  const outage = directCasesOn(view, node).find((one) => dataString(one, 'pattern') === 'outages');
  if (endMs === undefined || outage === undefined) return false;
  // The node must stay silent for the minimum outage, or until the next request of the outage's test case ends.
  const untilMs = Math.min(endMs + MIN_OUTAGE_MS, ...requestEndTimesOf(view, outage).filter((ms) => ms >= endMs));
  return !exchangesWith(view, node).some(({ fromMs, toMs }) => fromMs >= endMs && toMs <= untilMs);
}
