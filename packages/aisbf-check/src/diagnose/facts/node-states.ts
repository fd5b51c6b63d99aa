import {
  casesOfCheck,
  dataString,
  directCasesOn,
  failedWith,
  hasCode,
  healthCases,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  probedNodesOf,
  tokenAcceptanceCases,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import { memoizePerObject } from '../../model/once.js';
import { nodesFailingEveryChat } from './nodes-failing-chats.js';

const nodesOf = (cases: readonly JudgedCase[]): ReadonlySet<string> => new Set(cases.flatMap(({ test }) => test.node ?? []));

/**
 * True if the test case shows whether a node responds to requests. The check `tls` only opens a connection, so its test cases count only
 * if they found a bad certificate, which prevents responses.
 */
export const showsWhetherNodeResponds = (judged: JudgedCase): boolean =>
  !isOfCheck(judged, 'tls') || failedWith(judged, 'certificate-expired', 'certificate-wrong-name', 'certificate-untrusted');

/**
 * Finds the nodes that never responded: the health probe got no response, nothing passed, and every failure is a missing response.
 *
 * @example
 * aisbf-2 refuses every connection, so it is unreachable. It would not be if one test case had failed with HTTP 502.
 */
export const unreachableNodes = memoizePerObject(
  (view: RunView): ReadonlySet<string> => new Set(probedNodesOf(view).filter((node) => neverResponded(view, node))),
);

function neverResponded(view: RunView, node: string): boolean {
  const healthGotNoResponse = healthCases(view).some((judged) => judged.test.node === node && failedWith(judged, 'no-answer'));
  if (!healthGotNoResponse) return false;
  const cases = directCasesOn(view, node).filter(showsWhetherNodeResponds);
  if (cases.some(isPassedCase)) return false;
  return cases.filter(isFailedCase).every((failure) => hasCode(failure, 'no-answer'));
}

/** Returns the nodes that never respond or complete no chat. Their results say nothing about providers, tokens or other nodes. */
export const brokenNodes = memoizePerObject(
  (view: RunView): ReadonlySet<string> => new Set([...unreachableNodes(view), ...nodesFailingEveryChat(view)]),
);

/** True if the node accepted the request, but did not respond in time. `class` says why a response is missing, such as `reset`. */
export const timedOut = (judged: JudgedCase): boolean => failedWith(judged, 'no-answer') && isTimeout(dataString(judged, 'class') ?? '');

/** True if these test cases include a passed test of new connections to a node. */
export const acceptsConnections = (cases: readonly JudgedCase[]): boolean =>
  cases.some((judged) => judged.test.part === 'connections' && isPassedCase(judged));

/**
 * Finds the nodes that do not check tokens.
 *
 * @example
 * A request without a token gets 401 from aisbf-1 and aisbf-2, but 200 from aisbf-3. The result is aisbf-3.
 */
export const nodesWithoutAuth = memoizePerObject(
  (view: RunView): ReadonlySet<string> => nodesOf([...acceptedWithoutValidToken(view), ...confirmedReportsOfDisabledAuth(view)]),
);

/** The code `let-in` means that a node served a caller that it should have rejected. */
const wasWronglyAccepted = (judged: JudgedCase): boolean => failedWith(judged, 'let-in');

/** `evidence` has the key of each request, which begins with its method and path. */
const requestsHealth = ({ result }: JudgedCase): boolean => result.evidence.some((key) => key.startsWith('GET /health '));

/** Returns the test cases in which a node served a request that had no token, or a wrong one. */
function acceptedWithoutValidToken(view: RunView): readonly JudgedCase[] {
  const authCases = [...casesOfCheck(view, 'identities'), ...casesOfCheck(view, 'auth-matrix')];
  // The test cases that name no identity include those that send no token or a made-up one.
  const withoutValidToken = authCases.filter(({ test }) => test.identity === undefined);
  // A proxy or a patch may leave `/health` open while everything else needs a token, so it counts only if nothing else was tested.
  const onOtherPaths = withoutValidToken.filter((judged) => !requestsHealth(judged));
  const countedCases = onOtherPaths.length > 0 ? onOtherPaths : withoutValidToken;
  return countedCases.filter(wasWronglyAccepted);
}

/**
 * Returns the test cases in which a node says that its authentication is off, if that node also accepted a caller that it should reject.
 * That caller may have a valid token, such as a user on an admin's path. This second way to find such nodes is needed because requests
 * without a valid token are sent last, so a run may lack them.
 */
function confirmedReportsOfDisabledAuth(view: RunView): readonly JudgedCase[] {
  const reports = tokenAcceptanceCases(view).filter((judged) => dataString(judged, 'refusal') === 'authentication-off');
  return reports.filter(({ test }) => directCasesOn(view, test.node ?? '').some(wasWronglyAccepted));
}

/** Returns the nodes whose responses are evidence about tokens: they are reachable, and they check tokens. */
export const reachableTokenCheckingNodes = memoizePerObject((view: RunView): readonly string[] => {
  const unreachable = unreachableNodes(view);
  const withoutAuth = nodesWithoutAuth(view);
  return probedNodesOf(view).filter((node) => !unreachable.has(node) && !withoutAuth.has(node));
});

/** Returns the identities whose token is known to be valid, because a node that checks tokens accepted it. */
export const acceptedIdentities = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const tokenCheckingNodes = new Set(reachableTokenCheckingNodes(view));
  const onTokenCheckingNodes = tokenAcceptanceCases(view).filter(({ test }) => tokenCheckingNodes.has(test.node ?? ''));
  return new Set(onTokenCheckingNodes.filter(isPassedCase).flatMap(({ test }) => test.identity ?? []));
});

/**
 * Finds the nodes that do not use the shared MySQL database: they miss a row or a token that it holds, or write no usage rows to it.
 *
 * @example
 * MySQL holds the token of alice, but aisbf-2 has fallen back to SQLite and does not know it. The result is aisbf-2.
 */
export const nodesOnOtherDatabase = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const cases = casesOfCheck(view, 'shared-database');
  return nodesOf(cases.filter((judged) => failedWith(judged, 'row-not-seen', 'token-unknown', 'usage-not-written')));
});
