import type { Responded } from '../../contracts/exchange.js';
import { areClosedInFront } from '../../contracts/exchange.js';
import { count, directCasesOn, directChats, failed, failedWith, groupedBy, nodesOf, passed, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathRoot } from '../../model/path-root.js';
import { inTheirWords } from '../describe/in-their-words.js';
import { scopeFacts } from '../describe/scope-text.js';
import { isBlocked, responsesFallTo, throughBalancer, withoutPeers } from '../facts/consequences.js';
import { mostFrequentResponse } from '../facts/error-responses.js';
import { scopeOfErrors } from '../facts/failure-scope.js';
import { decisiveExchange, exchangesWith } from '../facts/gateway-responses.js';
import { everything, nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** Limits of clients and of bodies have findings of their own. */
const OTHERS: readonly number[] = [413, 429];

/** What the server process of a node says that has as many requests as it takes; a proxy may have taken its name away. */
const FULL = 'Service Unavailable';

const isProxys = ({ reading, http }: Responded): boolean =>
  reading.isFromGateway && !OTHERS.includes(http.status) && http.body.trim() !== FULL;

/** Test cases that rest on such an error. The author of a dashboard page is unknown, so its status decides. */
function restingOn(view: RunView, errors: readonly Responded[], cases: readonly JudgedCase[]): readonly JudgedCase[] {
  const statuses = new Set(errors.map(({ http }) => http.status));
  return cases.filter((testCase) => {
    if (!failed(testCase)) return false;
    const exchange = decisiveExchange(view, testCase);
    return exchange === undefined ? statuses.has(count(testCase, 'status')) : isProxys(exchange);
  });
}

const failedFor = (view: RunView, node: string): readonly JudgedCase[] =>
  restingOn(view, exchangesWith(view, node).filter(isProxys), directCasesOn(view, node));

/** The paths that proxies keep from every caller on purpose, while chats reach every node; none where they make any other error. */
function closedPaths(view: RunView, nodes: readonly string[]): readonly string[] {
  const isChat = ({ request }: Responded): boolean => request.path.endsWith('/chat/completions');
  // A node that rejects a large body unread closes the connection, and the proxy says 502.
  const all = nodes.flatMap((node) => exchangesWith(view, node)).filter(({ request }) => request.bodyBytes === undefined);
  const paths = [...groupedBy(all, ({ request }) => request.path)].filter(([, own]) => own.some(isProxys));
  const isOnPurpose = paths.every(([, own]) => areClosedInFront(own) && !own.some(isChat));
  return isOnPurpose && all.some(isChat) && !directChats(view).some((one) => failedWith(one, 'no-answer'))
    ? unique(paths.map(([path]) => pathRoot(path)))
    : [];
}

/** nginx says this to a client whose certificate is missing or invalid. */
const CLIENT_CERTIFICATE_ERROR = /No required SSL certificate|The SSL certificate error/;

/** Chooses a variant by the most frequent error of each proxy. */
function refinementFor(errorsByProxy: readonly (readonly Responded[])[]): 'success-page' | 'client-certificate' | undefined {
  const responses = errorsByProxy.flatMap((errors) => mostFrequentResponse(errors) ?? []);
  if (responses.some(({ status }) => status === 200)) return 'success-page';
  return responses.some(({ quotation = '' }) => CLIENT_CERTIFICATE_ERROR.test(quotation)) ? 'client-certificate' : undefined;
}

/** One finding where every node has such errors: a firewall or proxy that they share, or one that blocks this machine. */
function errorsOfEveryNode(view: RunView, nodes: readonly string[]): Claim {
  const responses = [...nodes, 'balancer'].flatMap((place) => exchangesWith(view, place));
  const errors = responses.filter(isProxys);
  const closed = closedPaths(view, nodes);
  const refinement = refinementFor([errors]);
  return makeClaim('node-proxy', {
    finding:
      closed.length === 0
        ? { id: 'node-proxy-returns-errors', variant: 'every-node', refinement }
        : { id: 'node-proxy-returns-errors', variant: 'closes-paths', refinement, values: { paths: closed.join(', ') } },
    suspects: [closed.length === 0 ? everything : { factor: 'setting', level: 'nodes' }],
    facts: [`${errors.length} of ${responses.length} responses are errors that did not come from AISBF: ${inTheirWords(errors)}`],
    explains: [
      ...restingOn(view, errors, view.cells),
      ...view.cells.filter(isBlocked),
      ...withoutPeers(view),
      ...responsesFallTo(view, nodes),
    ],
    comparedWith: 'same-checks',
  });
}

const nameOf = ({ request: { method, path, bearer }, http }: Responded): string => JSON.stringify([method, path, bearer, http.status]);

/** Whether other nodes return the same statuses to the same requests: then only the pages are the proxy's. */
function replacesOnlyPages(view: RunView, nodes: readonly string[]): boolean {
  const others = nodesOf(view).filter((node) => !nodes.includes(node));
  const known = new Set(others.flatMap((node) => exchangesWith(view, node).map(nameOf)));
  return nodes.every((node) => exchangesWith(view, node).every((one) => !isProxys(one) || known.has(nameOf(one))));
}

/** Errors that a proxy in front of some or all nodes made itself. */
export const nodeProxy: Rule = {
  id: 'node-proxy',
  propose(view): readonly Claim[] {
    const all = nodesOf(view);
    if (all.length > 1 && all.every((node) => failedFor(view, node).length > 0)) return [errorsOfEveryNode(view, all)];
    const nodes = all.filter((node) => directCasesOn(view, node).some(passed) && failedFor(view, node).length > 0);
    if (nodes.length === 0) return [];
    const refinement = refinementFor(nodes.map((node) => exchangesWith(view, node).filter(isProxys)));
    return [
      makeClaim('node-proxy', {
        finding: { id: 'node-proxy-returns-errors', variant: replacesOnlyPages(view, nodes) ? 'replaces-pages' : undefined, refinement },
        suspects: nodes.map(nodeSuspect),
        facts: nodes.flatMap((node) => {
          const responses = exchangesWith(view, node);
          const errors = responses.filter(isProxys);
          return [
            `${errors.length} of ${responses.length} responses from ${node} are errors that did not come from AISBF: ${inTheirWords(errors)}`,
            ...scopeFacts(scopeOfErrors(errors, responses)),
          ];
        }),
        explains: [
          ...nodes.flatMap((node) => [
            ...failedFor(view, node),
            ...directCasesOn(view, node).filter(isBlocked),
            ...throughBalancer(view, node, (testCase) => failedWith(testCase, 'gateway-error')),
          ]),
          ...responsesFallTo(view, nodes),
        ],
        comparedWith: 'same-checks',
      }),
    ];
  },
};
