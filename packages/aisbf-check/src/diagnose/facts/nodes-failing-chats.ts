import type { Exchange } from '../../contracts/exchange.js';
import {
  dataString,
  directCasesOn,
  directChatsOn,
  failedWith,
  groupedBy,
  healthCases,
  isPassedCase,
  probedNodesOf,
  sameChatOnEachNode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { sentExchanges } from './exchanges.js';

/** The codes of a chat that got an error or a malformed response. A rejected token, a rate limit or a cooldown is not among them. */
const BROKEN_CHAT_CODES = [
  'internal-error',
  'gateway-error',
  'garbage',
  'unexpected-status',
  'unexpected-content',
  'upstream-failed',
  'all-providers-failed',
] as const;

/**
 * Finds the nodes that pass the health check but complete no chat. To rule out a broken provider, a node must fail with at least 2
 * providers that work on other nodes. If every failure is an internal error of the node, 1 such provider is enough.
 *
 * @example
 * aisbf-3 passes `/health`, and all its chats fail. Those with alpha and beta complete on aisbf-1. The result is aisbf-3.
 */
export const nodesFailingEveryChat = memoizePerObject(
  (view: RunView): ReadonlySet<string> => new Set(probedNodesOf(view).filter((node) => failsEveryChat(view, node))),
);

function failsEveryChat(view: RunView, node: string): boolean {
  const routeChats = directChatsOn(view, node);
  if (routeChats.length === 0 || routeChats.some(isPassedCase)) return false;
  const passesHealthCheck = healthCases(view).some((testCase) => testCase.cell.node === node && isPassedCase(testCase));
  if (!passesHealthCheck) return false;
  return controlChatsBlameNode(view, node) || routeChatsBlameNode(view, routeChats);
}

const rulesOutProviders = (providersWorkingElsewhere: number, areAllInternalErrors: boolean): boolean =>
  providersWorkingElsewhere >= (areAllInternalErrors ? 1 : 2);

/** Decides from the test cases of the routes that the user declared. */
function routeChatsBlameNode(view: RunView, routeChats: readonly JudgedCase[]): boolean {
  const failures = routeChats.filter((chat) => failedWith(chat, ...BROKEN_CHAT_CODES));
  const passingElsewhere = failures.filter((failure) => sameChatOnEachNode(view, failure).some(isPassedCase));
  const areAllInternalErrors = failures.every((failure) => failedWith(failure, 'internal-error'));
  return rulesOutProviders(countProviders(passingElsewhere), areAllInternalErrors);
}

/** Counts the different providers of these chats. A route that has no single provider, such as a rotation, counts as one of its own. */
export function countProviders(chats: readonly JudgedCase[]): number {
  const providers = chats.map((chat) => chat.factors.provider ?? dataString(chat, 'provider') ?? `route ${chat.cell.route}`);
  return new Set(providers).size;
}

/**
 * Decides from the control chats: the recorded chats that call one provider, with no other to fall back on. The run sends some before the
 * chats of the declared routes, and skips the latter if they fail. They may thus be the only evidence, although they have no test case.
 */
function controlChatsBlameNode(view: RunView, node: string): boolean {
  if (chatsSentTo(view, node).some(hasCompleted)) return false;
  const failures = failedControlChats(view, node);
  const providers = new Set(failures.map(({ request }) => request.factors.provider));
  const areAllInternalErrors = failures.every(({ reading }) => reading.author === 'node' && reading.status === 500);
  return rulesOutProviders(providers.size, areAllInternalErrors);
}

/** Returns the control chats that failed on this node, although their provider completed a chat on some node. */
export function failedControlChats(view: RunView, node: string): readonly Exchange[] {
  const casesGotNoResponse = directCasesOn(view, node).some((testCase) => failedWith(testCase, 'no-answer'));
  const countsAsFailure = ({ lost: connectionError, reading }: Exchange): boolean => {
    if (connectionError === undefined) {
      // Here, unlike among the test cases of routes, a response that a proxy in front of the node wrote does not count, whatever its code.
      return !reading.isFromGateway && BROKEN_CHAT_CODES.some((code) => code === reading.meaning.code);
    }
    // The machine that runs this tool failed to send the request.
    if (connectionError === 'observer') return false;
    // If test cases on this node got no response either, they describe that problem better, so it is left to them.
    return !casesGotNoResponse;
  };
  const failures = chatsSentTo(view, node).filter(countsAsFailure);
  return failures.filter(({ request }) => workingProviders(view).has(request.factors.provider ?? ''));
}

const hasCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';

const chatsByNode = memoizePerObject((view: RunView) => {
  const chats = sentExchanges(view).filter(({ request }) => request.chat !== undefined);
  return groupedBy(chats, ({ request: { to } }) => (to.kind === 'node' ? to.id : undefined));
});

const chatsSentTo = (view: RunView, node: string): readonly Exchange[] => chatsByNode(view).get(node) ?? [];

const workingProviders = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const completedChats = [...chatsByNode(view).values()].flat().filter(hasCompleted);
  return new Set(completedChats.flatMap(({ request }) => request.factors.provider ?? []));
});
