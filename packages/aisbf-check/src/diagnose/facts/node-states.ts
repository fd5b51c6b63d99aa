import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import {
  casesOfCheck,
  dataString,
  directCasesOn,
  directChatsOn,
  failedWith,
  groupedBy,
  hasCode,
  healthCases,
  isOfCheck,
  isPassedCase,
  probedNodesOf,
  sameChatOnEachNode,
  tokenAcceptanceCases,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import { memoizePerObject } from '../../model/once.js';

/** True if the test case shows whether a node responds. A TLS test case counts only if it found a bad certificate, which prevents responses. */
export const showsWhetherNodeResponds = (testCase: JudgedCase): boolean =>
  !isOfCheck(testCase, 'tls') || failedWith(testCase, 'certificate-expired', 'certificate-wrong-name', 'certificate-untrusted');

/** Returns the nodes that never responded: the health probe got no response, nothing passed, and every failure is a missing response. */
export const unreachableNodes = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const unreachable = probedNodesOf(view).filter((node) => {
    const cases = directCasesOn(view, node).filter(showsWhetherNodeResponds);
    const healthGotNoResponse = healthCases(view).some((testCase) => testCase.cell.node === node && failedWith(testCase, 'no-answer'));
    const failures = cases.filter((testCase) => testCase.verdict.status === 'fail');
    return healthGotNoResponse && !cases.some(isPassedCase) && failures.every((testCase) => hasCode(testCase, 'no-answer'));
  });
  return new Set(unreachable);
});

/** True if the node accepted the connection and the request, but did not respond in time. */
export const timedOut = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'no-answer') && isTimeout(dataString(testCase, 'class') ?? '');

export const unauthenticatedCases = (view: RunView): readonly JudgedCase[] =>
  [...casesOfCheck(view, 'identities'), ...casesOfCheck(view, 'auth-matrix')].filter((testCase) => testCase.cell.identity === undefined);

/** True if the test case requests `/health`, which a proxy or a patch may leave open while everything else needs a token. */
const probesHealth = ({ verdict }: JudgedCase): boolean => verdict.evidence.some((key) => key.startsWith('GET /health '));

const wasWronglyAccepted = (testCase: JudgedCase): boolean => failedWith(testCase, 'let-in');

/** Returns the nodes that accept callers without a valid token. Requests for `/health` count only if nothing else was tested. */
export const nodesWithoutAuth = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const cases = unauthenticatedCases(view);
  const onlyHealthWasTested = cases.every(probesHealth);
  const wronglyAccepted = cases.filter((testCase) => wasWronglyAccepted(testCase) && (onlyHealthWasTested || !probesHealth(testCase)));
  // Requests without a valid token are sent last, so a run may lack them. A node therefore also counts if it says that authentication is
  // off and accepts a forbidden caller.
  const acceptsForbiddenCaller = (node = ''): boolean => directCasesOn(view, node).some(wasWronglyAccepted);
  const reportsAuthDisabled = tokenAcceptanceCases(view).filter(
    (testCase) => dataString(testCase, 'refusal') === 'authentication-off' && acceptsForbiddenCaller(testCase.cell.node),
  );
  return new Set([...wronglyAccepted, ...reportsAuthDisabled].map(({ cell }) => cell.node).filter((node) => node !== undefined));
});

export const nodesOnOtherDatabase = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const cases = casesOfCheck(view, 'shared-database').filter((testCase) =>
    failedWith(testCase, 'row-not-seen', 'token-unknown', 'usage-not-written'),
  );
  return new Set(cases.map(({ cell }) => cell.node).filter((node) => node !== undefined));
});

/** Returns the nodes whose responses are evidence about tokens: they are reachable, and they check tokens. */
export const nodesWithAuthSignal = memoizePerObject((view: RunView): readonly string[] => {
  const unreachable = unreachableNodes(view);
  const withoutAuth = nodesWithoutAuth(view);
  return probedNodesOf(view).filter((node) => !unreachable.has(node) && !withoutAuth.has(node));
});

export const acceptedIdentities = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const tokenCheckingNodes = new Set(nodesWithAuthSignal(view));
  const accepted = tokenAcceptanceCases(view).filter(
    (testCase) => tokenCheckingNodes.has(testCase.cell.node ?? '') && isPassedCase(testCase),
  );
  return new Set(accepted.flatMap((testCase) => testCase.cell.identity ?? []));
});

const BROKEN_CHAT_CODES = [
  'internal-error',
  'gateway-error',
  'garbage',
  'unexpected-status',
  'unexpected-content',
  'upstream-failed',
  'all-providers-failed',
] as const;

const chatsByNode = memoizePerObject((view: RunView) =>
  groupedBy(httpExchanges(view.seen.all()), ({ request: { chat, to } }) => (chat !== undefined && to.kind === 'node' ? to.id : undefined)),
);

const chatsSentTo = (view: RunView, node: string): readonly Exchange[] => chatsByNode(view).get(node) ?? [];

const completingProviders = memoizePerObject((view: RunView) => {
  const chats = [...chatsByNode(view).values()].flat();
  return new Set(chats.flatMap(({ request, reading }) => (reading.meaning.code === 'completed' ? (request.factors.provider ?? []) : [])));
});

/** Returns the chats with one provider that failed on this node, and completed on another. */
export function failedControlChats(view: RunView, node: string): readonly Exchange[] {
  // If test cases got no response either, they tell better how the node loses requests.
  const countsLostChats = !directCasesOn(view, node).some((testCase) => failedWith(testCase, 'no-answer'));
  const hasFailed = ({ lost, reading }: Exchange): boolean =>
    lost === undefined
      ? !reading.isFromGateway && BROKEN_CHAT_CODES.some((code) => code === reading.meaning.code)
      : countsLostChats && lost !== 'observer';
  return chatsSentTo(view, node).filter((chat) => hasFailed(chat) && completingProviders(view).has(chat.request.factors.provider ?? ''));
}

/** A failed control chat has no test case, and keeps the declared chats from being sent to its node. */
function failsEveryControlChat(view: RunView, node: string): boolean {
  if (chatsSentTo(view, node).some(({ reading }) => reading.meaning.code === 'completed')) return false;
  const failed = failedControlChats(view, node);
  const providers = new Set(failed.map(({ request }) => request.factors.provider));
  return providers.size > 1 || (providers.size === 1 && failed.every(({ reading }) => reading.author === 'node' && reading.status === 500));
}

/**
 * Returns the nodes that pass the health check but complete no chat. To rule out a broken provider, a node must fail with at least 2
 * providers that work on other nodes. If every failure is an unhandled exception of the node, 1 such provider is enough.
 */
export const nodesFailingEveryChat = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const failing = probedNodesOf(view).filter((node) => {
    const chats = directChatsOn(view, node);
    const failedChats = chats.filter((testCase) => failedWith(testCase, ...BROKEN_CHAT_CODES));
    if (chats.length === 0 || chats.some(isPassedCase)) return false;
    if (!healthCases(view).some((testCase) => testCase.cell.node === node && isPassedCase(testCase))) return false;
    if (failsEveryControlChat(view, node)) return true;
    const passingElsewhere = failedChats.filter((testCase) => sameChatOnEachNode(view, testCase).some(isPassedCase));
    const providers = new Set(
      passingElsewhere.map((testCase) => testCase.factors.provider ?? dataString(testCase, 'provider') ?? `route ${testCase.cell.route}`),
    );
    return providers.size > 1 || (providers.size === 1 && failedChats.every((testCase) => failedWith(testCase, 'internal-error')));
  });
  return new Set(failing);
});

/** The results of these nodes say nothing about providers, tokens or other nodes. */
export const brokenNodes = memoizePerObject(
  (view: RunView): ReadonlySet<string> => new Set([...unreachableNodes(view), ...nodesFailingEveryChat(view)]),
);

export const acceptsConnections = (cases: readonly JudgedCase[]): boolean =>
  cases.some((testCase) => testCase.cell.part === 'connections' && isPassedCase(testCase));
