import {
  acceptedCases,
  casesOf,
  directCasesOn,
  directChatsOn,
  failedWith,
  hasCode,
  healthCases,
  isOfCheck,
  nodesOf,
  passed,
  sameChatOnEachNode,
  text,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import { oncePer } from '../../model/once.js';

/** What several rules must agree on about nodes, so that one cause is not blamed twice. */

/** Whatever ends a connection shows a certificate before the node is asked anything: all it tells of answers is why there are none. */
export const concernsResponses = (testCase: JudgedCase): boolean =>
  !isOfCheck(testCase, 'tls') || failedWith(testCase, 'certificate-expired', 'certificate-wrong-name', 'certificate-untrusted');

/**
 * Nodes that gave us no answer at all: health unanswered, nothing on it passed, and every failure on it is a missing answer.
 */
export const unreachableNodes = oncePer((view: RunView): ReadonlySet<string> => {
  const silent = nodesOf(view).filter((node) => {
    const cases = directCasesOn(view, node).filter(concernsResponses);
    const health = healthCases(view).some((testCase) => testCase.cell.node === node && failedWith(testCase, 'no-answer'));
    const failures = cases.filter((testCase) => testCase.verdict.status === 'fail');
    return health && !cases.some(passed) && failures.every((testCase) => hasCode(testCase, 'no-answer'));
  });
  return new Set(silent);
});

/** The connection stood and the request was taken; what did not come in time is the answer. */
export const timedOut = (testCase: JudgedCase): boolean => failedWith(testCase, 'no-answer') && isTimeout(text(testCase, 'class') ?? '');

/** What nodes do with callers that are nobody the cluster file knows: without a token, or with a made-up one. */
export const strangerCases = (view: RunView): readonly JudgedCase[] =>
  [...casesOf(view, 'identities'), ...casesOf(view, 'auth-matrix')].filter((testCase) => testCase.cell.identity === undefined);

/** Asks for `/health`, which a proxy or a patch may leave open while everything else is guarded. */
const probesHealth = ({ verdict }: JudgedCase): boolean => verdict.evidence.some((key) => key.startsWith('GET /health '));

/** Nodes that let a caller without a token, or with a made-up one, in; an open `/health` alone is not that. */
export const openNodes = oncePer((view: RunView): ReadonlySet<string> => {
  const cases = strangerCases(view);
  const open = cases.filter((testCase) => failedWith(testCase, 'let-in') && !probesHealth(testCase));
  const onlyHealth = cases.every(probesHealth);
  const letIn = onlyHealth ? cases.filter((testCase) => failedWith(testCase, 'let-in')) : open;
  // Strangers are sent last. Until then a node's own words to a user show it, if it also accepts a caller that it must reject.
  const isLenient = (node = ''): boolean => directCasesOn(view, node).some((testCase) => failedWith(testCase, 'let-in'));
  const saysSo = acceptedCases(view).filter(
    (testCase) => text(testCase, 'refusal') === 'authentication-off' && isLenient(testCase.cell.node),
  );
  return new Set([...letIn, ...saysSo].flatMap((testCase) => (testCase.cell.node === undefined ? [] : [testCase.cell.node])));
});

/** Nodes shown not to use the declared database. */
export const nodesOnOtherDatabase = oncePer((view: RunView): ReadonlySet<string> => {
  const cases = casesOf(view, 'shared-database').filter((testCase) =>
    failedWith(testCase, 'row-not-seen', 'token-unknown', 'usage-not-written'),
  );
  return new Set(cases.flatMap((testCase) => (testCase.cell.node === undefined ? [] : [testCase.cell.node])));
});

/** Nodes whose answers tell something about tokens: they answer, and they do not let everybody in. */
export const nodesWithAuthSignal = oncePer((view: RunView): readonly string[] => {
  const silent = unreachableNodes(view);
  const open = openNodes(view);
  return nodesOf(view).filter((node) => !silent.has(node) && !open.has(node));
});

/** Identities accepted by at least one node that also refuses somebody. */
export const acceptedIdentities = oncePer((view: RunView): ReadonlySet<string> => {
  const telling = new Set(nodesWithAuthSignal(view));
  const good = acceptedCases(view).filter((testCase) => telling.has(testCase.cell.node ?? '') && passed(testCase));
  return new Set(good.flatMap((testCase) => testCase.cell.identity ?? []));
});

const brokenChat = [
  'internal-error',
  'gateway-error',
  'garbage',
  'unexpected-status',
  'unexpected-content',
  'upstream-failed',
  'all-providers-failed',
] as const;

/**
 * Nodes that are healthy, complete nothing, and fail over more than one provider where other nodes serve the same. An exception that a node did not
 * handle is its own: it needs no second provider.
 */
export const failingNodes = oncePer((view: RunView): ReadonlySet<string> => {
  const failing = nodesOf(view).filter((node) => {
    const own = directChatsOn(view, node);
    const broken = own.filter((testCase) => failedWith(testCase, ...brokenChat));
    if (broken.length === 0 || own.some(passed)) return false;
    if (!healthCases(view).some((testCase) => testCase.cell.node === node && passed(testCase))) return false;
    const elsewhere = broken.filter((testCase) => sameChatOnEachNode(view, testCase).some(passed));
    const providers = new Set(
      elsewhere.map((testCase) => testCase.factors.provider ?? text(testCase, 'provider') ?? `route ${testCase.cell.route}`),
    );
    return providers.size > 1 || (providers.size === 1 && broken.every((testCase) => failedWith(testCase, 'internal-error')));
  });
  return new Set(failing);
});

/** Nodes of which everything that is asked fails, whatever else may be wrong: they tell nothing of anything but themselves. */
export const sickNodes = oncePer((view: RunView): ReadonlySet<string> => new Set([...unreachableNodes(view), ...failingNodes(view)]));
