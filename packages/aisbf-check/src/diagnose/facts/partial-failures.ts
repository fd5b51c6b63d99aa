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
import { sickNodes } from './node-states.js';

/** The node itself or a proxy in front of it, not a provider, says that the client asks too often. */
export const isTurnedAway = (testCase: JudgedCase): boolean =>
  (failedWith(testCase, 'rate-limited') && text(testCase, 'by') === 'client') ||
  (failedWith(testCase, 'unexpected-status', 'gateway-error') && count(testCase, 'status') === 429);

/** Whether a node fails like that whatever is requested, so that no provider can be behind it. */
export function failsAsWhole(view: RunView, node: string, like: JudgedCase): boolean {
  const own = directCasesOn(view, node);
  if (isTurnedAway(like)) return own.some(isTurnedAway);
  const alike = own.filter((testCase) => failsWithSameCode(testCase, like));
  const isNeverInTime = failedWith(like, 'too-slow') && !own.some((testCase) => isOfCheck(testCase, 'latency') && passed(testCase));
  return alike.some((testCase) => isNeverInTime || !isChat(testCase));
}

const providersIn = (chats: readonly JudgedCase[]): number =>
  unique(chats.map((testCase) => testCase.factors.provider ?? text(testCase, 'provider') ?? `route ${testCase.cell.route}`)).length;

/**
 * Whether failures on one node are its own. Chats must pass elsewhere, and not all go over one provider. A node where everything fails is no
 * elsewhere, nor is one that as a whole does the same; but then some node must be left that does not.
 */
export function areNodesOwn(view: RunView, failures: readonly JudgedCase[]): boolean {
  const chats = failures.filter(isChat);
  const [first] = chats;
  if (first === undefined) return true;
  const others = nodesOf(view).filter((node) => node !== first.cell.node && !sickNodes(view).has(node));
  const controls = new Set(others.filter((node) => !failsAsWhole(view, node, first)));
  const elsewhere = chats.flatMap((testCase) => sameChatOnEachNode(view, testCase)).filter(({ cell }) => controls.has(cell.node ?? ''));
  if (elsewhere.some((twin) => failsWithSameCode(twin, first)) || (controls.size < others.length && !elsewhere.some(passed))) return false;
  return providersIn(chats) > 1 || providersIn(directChats(view)) === 1 || failures.length > chats.length;
}

/** When the requests of a result ended. */
export const endsOf = (view: RunView, { verdict }: JudgedCase): readonly number[] =>
  verdict.evidence.flatMap((key) => view.seen.get(key) ?? []).map(({ atMs, durationMs }) => atMs + durationMs);

/** No node is back sooner after it went down. */
const MIN_OUTAGE_MS = 500;

/** Whether a response may have been cut when its node went down: nobody was served there right afterwards, nor until somebody found nobody. */
export function isCutByOutage(view: RunView, testCase: JudgedCase, node = ''): boolean {
  const endMs = decisiveExchange(view, testCase)?.toMs;
  const outage = directCasesOn(view, node).find((one) => text(one, 'pattern') === 'outages');
  if (endMs === undefined || outage === undefined) return false;
  const untilMs = Math.min(endMs + MIN_OUTAGE_MS, ...endsOf(view, outage).filter((ms) => ms >= endMs));
  return !exchangesWith(view, node).some(({ fromMs, toMs }) => fromMs >= endMs && toMs <= untilMs);
}
