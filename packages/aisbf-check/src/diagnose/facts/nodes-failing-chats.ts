import type { Exchange } from '../../contracts/exchange.js';
import {
  dataString,
  directCasesOn,
  directChatsOn,
  failedWith,
  healthCases,
  isPassedCase,
  mapByKnownKey,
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
  const routeCases = directChatsOn(view, node);
  if (routeCases.length === 0 || routeCases.some(isPassedCase)) return false;
  const passesHealthCheck = healthCases(view).some((judged) => judged.test.node === node && isPassedCase(judged));
  if (!passesHealthCheck || recordedChatsTo(view, node).some(hasCompleted)) return false;
  return controlChatsBlameNode(view, node) || routeCasesBlameNode(view, routeCases);
}

const rulesOutProviders = (providersWorkingElsewhere: number, areAllInternalErrors: boolean): boolean =>
  providersWorkingElsewhere >= (areAllInternalErrors ? 1 : 2);

/** Decides from the test cases of the routes that the user declared. */
function routeCasesBlameNode(view: RunView, routeCases: readonly JudgedCase[]): boolean {
  const failures = routeCases.filter((chat) => failedWith(chat, ...BROKEN_CHAT_CODES));
  const passingElsewhere = failures.filter((failure) => sameChatOnEachNode(view, failure).some(isPassedCase));
  const areAllInternalErrors = failures.every((failure) => failedWith(failure, 'internal-error'));
  return rulesOutProviders(countProviders(passingElsewhere), areAllInternalErrors);
}

/** Counts the different providers of these chats. A route that has no single provider, such as a rotation, counts as one of its own. */
export function countProviders(chats: readonly JudgedCase[]): number {
  const providers = chats.map((chat) => chat.factors.provider ?? dataString(chat, 'provider') ?? `route ${chat.test.route}`);
  return new Set(providers).size;
}

/** Before it tests a route, the run sends a control chat to each provider. If that fails, it skips the test, so no test case shows it. */
export function controlChatsBlameNode(view: RunView, node: string): boolean {
  if (recordedChatsTo(view, node).some(hasCompleted)) return false;
  const failures = failedControlChats(view, node);
  const providers = new Set(failures.map(({ request }) => request.factors.provider));
  const areAllInternalErrors = failures.every(({ reading }) => reading.author === 'node' && reading.status === 500);
  return rulesOutProviders(providers.size, areAllInternalErrors);
}

/** Returns the control chats that failed on this node, although their provider completed a chat on some node. */
export function failedControlChats(view: RunView, node: string): readonly Exchange[] {
  // Test cases that got no response describe that problem better, so lost chats count only on a node without such test cases.
  const doLostChatsCount = !directCasesOn(view, node).some((judged) => failedWith(judged, 'no-answer'));
  const hasFailed = (chat: Exchange): boolean => gotBrokenResponseFromNode(chat) || (doLostChatsCount && wasLost(chat));
  return recordedChatsTo(view, node).filter((chat) => isControlOfWorkingProvider(view, chat) && hasFailed(chat));
}

/** A control chat names one `provider`, and so has no other to fall back on. */
const isControlOfWorkingProvider = (view: RunView, { request: { factors } }: Exchange): boolean =>
  factors.provider !== undefined && workingProviders(view).has(factors.provider);

function gotBrokenResponseFromNode({ lost: connectionError, reading }: Exchange): boolean {
  const nodeResponded = connectionError === undefined && !reading.isFromGateway;
  return nodeResponded && BROKEN_CHAT_CODES.some((code) => code === reading.meaning.code);
}

/** The error `observer` means that the machine that runs this tool failed to send the request. */
const wasLost = ({ lost: connectionError }: Exchange): boolean => connectionError !== undefined && connectionError !== 'observer';

const hasCompleted = ({ reading }: Exchange): boolean => reading.meaning.code === 'completed';

const chatsByNode = memoizePerObject((view: RunView) => {
  const chats = sentExchanges(view).filter(({ request }) => request.chat !== undefined);
  return mapByKnownKey(chats, ({ request: { to } }) => (to.kind === 'node' ? to.id : undefined));
});

const recordedChatsTo = (view: RunView, node: string): readonly Exchange[] => chatsByNode(view).get(node) ?? [];

const workingProviders = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const completedChats = [...chatsByNode(view).values()].flat().filter(hasCompleted);
  return new Set(completedChats.flatMap(({ request }) => request.factors.provider ?? []));
});
