import {
  count,
  directCasesOn,
  directChats,
  failedWith,
  failsWithSameCode,
  isChat,
  isOfCheck,
  nodesOf,
  passed,
  sameChatOnEachNode,
  text,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange, exchangesWith } from './gateway-responses.js';
import { brokenNodes } from './node-states.js';

/** True if the node or a proxy in front of it, as opposed to a provider, rate-limited the client. */
export const isClientRateLimited = (testCase: JudgedCase): boolean =>
  (failedWith(testCase, 'rate-limited') && text(testCase, 'by') === 'client') ||
  (failedWith(testCase, 'unexpected-status', 'gateway-error') && count(testCase, 'status') === 429);

/** True if the node fails in the same way as `example` regardless of the request, so that no provider can be the cause. */
export function failsRegardlessOfRequest(view: RunView, node: string, example: JudgedCase): boolean {
  const nodeCases = directCasesOn(view, node);
  if (isClientRateLimited(example)) return nodeCases.some(isClientRateLimited);
  const sameFailures = nodeCases.filter((testCase) => failsWithSameCode(testCase, example));
  const isNeverInTime =
    failedWith(example, 'too-slow') && !nodeCases.some((testCase) => isOfCheck(testCase, 'latency') && passed(testCase));
  return sameFailures.some((testCase) => isNeverInTime || !isChat(testCase));
}

const countProviders = (chats: readonly JudgedCase[]): number =>
  unique(chats.map((testCase) => testCase.factors.provider ?? text(testCase, 'provider') ?? `route ${testCase.cell.route}`)).length;

/**
 * True if failures on one node are specific to that node. Its chats must not fail in the same way on the control nodes, and must not all use
 * one of several providers. Broken nodes are no controls, nor are nodes with the same general failure; with those, some control must pass.
 */
export function areNodeSpecificFailures(view: RunView, failures: readonly JudgedCase[]): boolean {
  const chats = failures.filter(isChat);
  const [first] = chats;
  if (first === undefined) return true;
  const others = nodesOf(view).filter((node) => node !== first.cell.node && !brokenNodes(view).has(node));
  const controls = new Set(others.filter((node) => !failsRegardlessOfRequest(view, node, first)));
  const controlChats = chats.flatMap((testCase) => sameChatOnEachNode(view, testCase)).filter(({ cell }) => controls.has(cell.node ?? ''));
  if (controlChats.some((twin) => failsWithSameCode(twin, first)) || (controls.size < others.length && !controlChats.some(passed)))
    return false;
  return countProviders(chats) > 1 || countProviders(directChats(view)) === 1 || failures.length > chats.length;
}

/** Returns the times at which the requests of a test case ended. */
export const endsOf = (view: RunView, { verdict }: JudgedCase): readonly number[] =>
  verdict.evidence.flatMap((key) => view.seen.get(key) ?? []).map(({ atMs, durationMs }) => atMs + durationMs);

/** A node that goes down stays down for at least this long. */
const MIN_OUTAGE_MS = 500;

/** True if an outage of the node may have truncated the response: the node served no request right afterwards. */
export function isCutByOutage(view: RunView, testCase: JudgedCase, node = ''): boolean {
  const endMs = decisiveExchange(view, testCase)?.toMs;
  const outage = directCasesOn(view, node).find((one) => text(one, 'pattern') === 'outages');
  if (endMs === undefined || outage === undefined) return false;
  const untilMs = Math.min(endMs + MIN_OUTAGE_MS, ...endsOf(view, outage).filter((ms) => ms >= endMs));
  return !exchangesWith(view, node).some(({ fromMs, toMs }) => fromMs >= endMs && toMs <= untilMs);
}
