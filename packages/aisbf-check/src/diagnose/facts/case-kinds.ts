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

// The definitions of findings select test cases with these predicates. A test case's `cell` says what it tested: the check, and the node,
// identity (the caller) and route. `cell.part` tells the different test cases of one check apart.

export const hasNode = ({ cell }: JudgedCase): boolean => cell.node !== undefined;

export const isThroughBalancer = ({ cell }: JudgedCase): boolean => cell.entry === 'balancer';

/** True if the requests went to a node's own address. */
export const isDirect = (testCase: JudgedCase): boolean => hasNode(testCase) && !isThroughBalancer(testCase);

/** True if the caller is a user, whose token is a row in MySQL. */
export const isUserCase = (view: RunView, { cell }: JudgedCase): boolean => isUser(view, cell.identity);

/** True if the caller has a global token, which is in each node's own configuration file. */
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

/** True if the test case checks that a node serves a cache entry which another node wrote. */
export const isCacheRead = (testCase: JudgedCase): boolean => isOfCheck(testCase, 'shared-cache') && testCase.cell.part === 'read';

/** True if the node does not know the token, as in `403 "Invalid authentication token"`. */
export const isUnknownToken = (testCase: JudgedCase): boolean => wasRejectedAs(testCase, 'unknown-token');

export const isUnknownRoute = (testCase: JudgedCase): boolean => failedWith(testCase, 'route-unknown', 'provider-unknown');

/** True if the test case failed, or another failure kept it from a result. */
export const isFailedOrBlocked = (testCase: JudgedCase): boolean => isFailedCase(testCase) || isBlockedByOtherFailure(testCase);

/** True if some node that checks tokens accepts the identity of the test case. */
export const hasAcceptedIdentity = (view: RunView, { cell }: JudgedCase): boolean => acceptedIdentities(view).has(cell.identity ?? '');

/** Returns the provider that the test case calls directly. A chat over a route with several providers has none. */
export const providerOf = (testCase: JudgedCase): string | undefined => testCase.factors.provider ?? dataString(testCase, 'provider');
