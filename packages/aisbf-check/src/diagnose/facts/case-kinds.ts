import {
  balancerChats,
  balancerReadsCase,
  dataString,
  failedWith,
  identityOf,
  isFailedCase,
  isOfCheck,
  isUser,
  wasRejectedAs,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { acceptedIdentities } from './node-states.js';

export const hasNode = ({ cell }: JudgedCase): boolean => cell.node !== undefined;

export const isThroughBalancer = ({ cell }: JudgedCase): boolean => cell.entry === 'balancer';

export const isDirect = (testCase: JudgedCase): boolean => hasNode(testCase) && !isThroughBalancer(testCase);

export const isUserCase = (view: RunView, { cell }: JudgedCase): boolean => isUser(view, cell.identity);

export const isGlobalCase = (view: RunView, { cell }: JudgedCase): boolean => identityOf(view, cell.identity)?.kind === 'global';

/** True if the test case checks that a node accepts a declared token. */
export const isTokenProbe = ({ cell }: JudgedCase): boolean => cell.part === 'accepted';

export const userTokenProbes = (view: RunView, cases: readonly JudgedCase[]): readonly JudgedCase[] =>
  cases.filter((testCase) => isTokenProbe(testCase) && isUserCase(view, testCase));

/** True for the test case that sums up many reads through the balancer. */
export const isBalancerReadsCase = ({ cell }: JudgedCase): boolean => cell.part === 'answers';

/** True if the test case checks that the balancer sends requests to a node. */
export const isBalancerReachCase = ({ cell }: JudgedCase): boolean => cell.part === 'reach';

/** Returns the test cases of the traffic through the balancer: the chats, and the one test case that sums up the reads. */
export const balancerTrafficCases = memoizePerObject((view: RunView): ReadonlySet<JudgedCase> => {
  const chats = balancerChats(view);
  const reads = balancerReadsCase(view);
  return new Set(reads === undefined ? chats : [...chats, reads]);
});

export const isCacheRead = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'shared-cache') && testCase.cell.part === 'read';

export const isUnknownToken = (testCase: JudgedCase): boolean => wasRejectedAs(testCase, 'unknown-token');

export const isUnknownRoute = (testCase: JudgedCase): boolean => failedWith(testCase, 'route-unknown', 'provider-unknown');

export const isFailedOrBlocked = (testCase: JudgedCase): boolean => isFailedCase(testCase) || isBlockedByOtherFailure(testCase);

/** True if some node that checks tokens accepts the identity of the test case. */
export const hasAcceptedIdentity = (view: RunView, { cell }: JudgedCase): boolean => acceptedIdentities(view).has(cell.identity ?? '');

export const providerOf = (testCase: JudgedCase): string | undefined => testCase.factors.provider ?? dataString(testCase, 'provider');
