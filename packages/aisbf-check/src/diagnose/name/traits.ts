import {
  casesOf,
  directCasesOn,
  directChatsOn,
  failed,
  failedWith,
  groupedBy,
  identityOf,
  isChat,
  isNodesOwnError,
  isUser,
  nodesOf,
  passed,
  sameChatOnEachNode,
  servedNode,
  text,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { saysMissing } from '../../model/mysql-missing.js';
import { oncePer } from '../../model/once.js';
import { REDIS_CLUSTER_ERROR } from '../../model/redis-cluster-errors.js';
import { isBlocked } from '../facts/consequences.js';
import { isCutStream } from '../facts/cut-stream.js';
import { areMadeByGateway, exchangesWith } from '../facts/gateway-responses.js';
import { isErrorOfEveryNode, isLate, silentStore } from '../facts/look-ups.js';
import {
  acceptedIdentities,
  concernsResponses,
  failingNodes,
  nodesOnOtherDatabase,
  nodesWithAuthSignal,
  openNodes,
  unreachableNodes,
} from '../facts/node-states.js';
import { everyUserUnknown, followsDatabase, refusedUser } from '../facts/other-database.js';
import { twinsPass } from '../rules/balancer-claim.js';
import { PATTERN_TRAITS } from './pattern-words.js';

export type Test = (testCase: JudgedCase, view: RunView) => boolean;

const requestOf = ({ cell: { check, identity, route, part } }: JudgedCase): string => JSON.stringify([check, identity, route, part]);

const directByRequest = oncePer((view: RunView) =>
  groupedBy(view.cells, (one) => (one.cell.node === undefined || one.cell.entry === 'balancer' ? undefined : requestOf(one))),
);

/** The same test case on each node, directly. */
export const onEachNode = (view: RunView, testCase: JudgedCase): readonly JudgedCase[] =>
  isChat(testCase) ? sameChatOnEachNode(view, testCase) : (directByRequest(view).get(requestOf(testCase)) ?? []);

const isMysqlServing = oncePer((view: RunView) =>
  [...view.seen.all()].some(({ question: { kind }, outcome }) => kind === 'sql' && outcome.kind === 'answered'),
);

const onNodes =
  (nodesIn: (view: RunView) => ReadonlySet<string>): Test =>
  ({ cell }, view) =>
    nodesIn(view).has(cell.node ?? '');

const isCheckingTokens = onNodes(oncePer((view: RunView) => new Set(nodesWithAuthSignal(view))));

/** What `is:NAME` and `not:NAME` say of a test case in a page. */
export const TRAITS: Readonly<Record<string, Test>> = {
  ...PATTERN_TRAITS,
  failed,
  passed,
  probed: ({ verdict }) => verdict.status !== 'not-evaluated' && verdict.status !== 'not-applicable',
  skipped: isBlocked,
  late: isLate,
  'own-error': isNodesOwnError,
  'cut-stream': (testCase, view) => isCutStream(view, testCase),
  /** Something in front of a node made it, and the node itself responds to other requests. */
  'proxy-error': (testCase, view) =>
    areMadeByGateway([testCase]) && exchangesWith(view, testCase.cell.node ?? '').some(({ reading }) => !reading.isFromGateway),
  'unknown-user': (testCase, view) => refusedUser(view, testCase),
  'every-user-unknown': (testCase, view) => everyUserUnknown(view).has(testCase),
  'needing-shared-database': (testCase, view) => followsDatabase(view, testCase),
  /** A chat that went to an undeclared upstream by name, or failed in the balancer unnamed while every node completes it. */
  'lost-to-unknown-upstream': (testCase, view) =>
    isChat(testCase) &&
    failed(testCase) &&
    servedNode(testCase) === undefined &&
    (text(testCase, 'servedRaw') !== undefined || (failedWith(testCase, 'gateway-error', 'no-answer') && twinsPass(view, testCase))),
  chat: isChat,
  user: ({ cell }, view) => isUser(view, cell.identity),
  global: ({ cell }, view) => identityOf(view, cell.identity)?.kind === 'global',

  'passing-everywhere': (testCase, view) => onEachNode(view, testCase).some(passed) && onEachNode(view, testCase).every(passed),
  /** Each time that it was repeated, or on each of several nodes. */
  'failing-again': (testCase, view) =>
    testCase.attempts === undefined
      ? nodesOf(view).length > 1 && onEachNode(view, testCase).every(failed)
      : testCase.attempts.failed === testCase.attempts.of,
  'passing-elsewhere': (testCase, view) => onEachNode(view, testCase).some(passed),
  'passing-on-most'(testCase, view) {
    const same = onEachNode(view, testCase).filter((one) => isCheckingTokens(one, view));
    return 2 * same.filter(passed).length > same.length;
  },
  'error-of-every-node': (testCase, view) => isErrorOfEveryNode(view, testCase),
  /** It fails in the same way directly: on the node that served it, or on any where that is unknown. */
  'passed-on': (testCase, view) =>
    onEachNode(view, testCase).some(
      (direct) =>
        failed(direct) && direct.verdict.code === testCase.verdict.code && [undefined, direct.cell.node].includes(servedNode(testCase)),
    ),
  /** Some node that checks tokens accepts its identity. */
  'accepted-identity': ({ cell }, view) => acceptedIdentities(view).has(cell.identity ?? ''),

  // Of its node.
  unreachable: onNodes(unreachableNodes),
  'only-node': (_, view) => nodesOf(view).length === 1,
  /** What a proxy says is no error of the node behind it. */
  'completing-nothing': ({ cell: { node = '' } }, view) =>
    failingNodes(view).has(node) && !areMadeByGateway(directChatsOn(view, node).filter(failed)),
  /** Fewer passes than one for ten failures need no response of the node's own. */
  'partly-working'({ cell }, view) {
    const own = directCasesOn(view, cell.node ?? '').filter(concernsResponses);
    return 10 * own.filter(passed).length > own.filter(failed).length;
  },
  'checking-tokens': isCheckingTokens,
  'without-authentication': onNodes(openNodes),
  'on-other-database': onNodes(nodesOnOtherDatabase),

  // Of what a store did.
  'lost-usage': (testCase) => failedWith(testCase, 'usage-not-written'),
  'rejected-statement': (testCase) => failedWith(testCase, 'query-failed') || text(testCase, 'class') === 'store-unready',
  'missing-in-schema': (testCase) => saysMissing(text(testCase, 'message')),
  'needing-redis': ({ verdict }, { seen }) =>
    verdict.evidence.some((key) => {
      const request = seen.get(key)?.question;
      return request?.kind === 'http' && request.needsCache === true;
    }),
  'redis-cluster': (testCase) => REDIS_CLUSTER_ERROR.test(text(testCase, 'message') ?? ''),
  'mysql-unreachable': (testCase) => silentStore(testCase) === 'mysql',
  'redis-unreachable': (testCase) => silentStore(testCase) === 'redis',

  // Of the whole run.
  'release-without-mysql': (_, { ctx }) => ctx.contract.quirks.has('mysql-unusable'),
  'cache-declared': (_, { ctx }) => ctx.cluster.redis?.responseCache === true,
  'redis-losing-keys': (_, view) => casesOf(view, 'redis-health').some((testCase) => failedWith(testCase, 'keys-vanish', 'writes-refused')),
  'mysql-serving': (_, view) => isMysqlServing(view),
  'streaming-declared': (_, { ctx }) => ctx.cluster.routes.some(({ expect }) => expect.streaming === true),
};
