import { uniq } from 'es-toolkit';
import {
  casesOfCheck,
  dataString,
  failedWith,
  identityOf,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  isUser,
  probedNodesOf,
  tokenAcceptanceCases,
  wasRejectedAs,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Refusal } from '../../model/refusal.js';
import { makeClaim } from '../claims/make-claim.js';
import type { NamedFinding } from '../claims/named-finding.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { exchangesWith } from '../facts/exchanges.js';
import { acceptedIdentities, nodesOnOtherDatabase, reachableTokenCheckingNodes } from '../facts/node-states.js';
import { hasScopeInMysql } from '../facts/stored-permissions.js';
import { mysqlSuspect, wholeClusterSuspect } from '../facts/suspects.js';
import { ownerFacts, ownerOf } from '../facts/token-owners.js';
import { identityProbeCommand } from '../phrases/follow-up.js';
import type { Claim, Rule } from '../rule.js';
import { claimsForSwappedTokens } from './exchanged-tokens.js';

/** A mistake in a declared identity, with the reasons for rejection that reveal it. */
interface CredentialMistake {
  readonly id: 'token-lacks-scope' | 'username-differs' | 'wrong-route-prefix' | 'token-unknown-everywhere';
  readonly refusals: readonly Refusal[];
}

const MISTAKES: readonly CredentialMistake[] = [
  { id: 'token-lacks-scope', refusals: ['scope-lacks-api'] },
  { id: 'username-differs', refusals: ['another-users-path'] },
  { id: 'wrong-route-prefix', refusals: ['global-token-on-user-path', 'user-token-on-global-path'] },
  { id: 'token-unknown-everywhere', refusals: ['unknown-token'] },
];

interface AuthFacts {
  readonly accepted: ReadonlySet<string>;
  /** The nodes whose responses show whether a token is valid. */
  readonly authenticatingNodes: ReadonlySet<string>;
  readonly onOtherDatabase: ReadonlySet<string>;
}

/** Returns the identity of a test case. For the check `consistency`, it is the `as` of the cluster file's entry with the id `part`. */
function identityUsedBy(view: RunView, judged: JudgedCase): string | undefined {
  const { identity, part } = judged.test;
  if (identity !== undefined) return identity;
  if (!isOfCheck(judged, 'consistency')) return undefined;
  return view.ctx.cluster.consistency.find(({ id }) => id === part)?.as;
}

/** Returns the real kind of a token, if the nodes rejected it for being of the other kind. */
function kindShownByRefusals(cases: readonly JudgedCase[]): 'global' | 'user' | undefined {
  if (cases.some((judged) => wasRejectedAs(judged, 'global-token-on-user-path'))) return 'global';
  if (cases.some((judged) => wasRejectedAs(judged, 'user-token-on-global-path'))) return 'user';
  return undefined;
}

/** Returns all blocked test cases. The list is empty if an accepted identity of the same kind could have replaced the identity `id`. */
function blockedWithoutIdentity(view: RunView, authFacts: AuthFacts, id: string): readonly JudgedCase[] {
  const refused = tokenAcceptanceCases(view).filter((judged) => judged.test.identity === id);
  const declaredKind = identityOf(view, id)?.kind;
  const trueKind = kindShownByRefusals(refused) ?? declaredKind;
  const substitutes = view.ctx.cluster.identities.filter(
    (other) => other.id !== id && (other.kind === trueKind || other.kind === declaredKind) && authFacts.accepted.has(other.id),
  );
  const hasSubstitute = (kind: string | undefined): boolean => substitutes.some((other) => other.kind === kind);
  return hasSubstitute(trueKind) && hasSubstitute(declaredKind) ? [] : view.cases.filter(isBlockedByOtherFailure);
}

function explainedCases(view: RunView, authFacts: AuthFacts, id: string, refusals: readonly Refusal[]): readonly JudgedCase[] {
  const casesOfIdentity = view.cases.filter((judged) => identityUsedBy(view, judged) === id);
  // A token that is declared as the wrong kind also contradicts its database row (`row-differs`).
  // Nodes then reject it where it should work (`refused`), and accept it where it should not (`let-in`).
  const failuresOfIdentity = casesOfIdentity.filter(
    (judged) =>
      wasRejectedAs(judged, ...refusals) ||
      failedWith(judged, 'row-differs') ||
      (isOfCheck(judged, 'auth-matrix') && failedWith(judged, 'refused', 'let-in')),
  );
  const refusedChats = view.cases.filter((judged) => judged.result.status === 'unknown' && dataString(judged, 'chat') === 'refused');
  // Some test cases name no identity. An `unknown-token` rejection in such a test case is not blamed on a user.
  const attributableRefusals = isUser(view, id) ? refusals.filter((refusal) => refusal !== 'unknown-token') : refusals;
  const refusedWithoutIdentity = view.cases.filter(
    (judged) => judged.test.identity === undefined && wasRejectedAs(judged, ...attributableRefusals),
  );
  return [
    ...failuresOfIdentity,
    ...casesOfIdentity.filter(isBlockedByOtherFailure),
    ...refusedChats,
    ...refusedWithoutIdentity,
    ...blockedWithoutIdentity(view, authFacts, id),
  ];
}

/** Marks a claim as uncertain: a fault of the whole cluster would produce the same failures. */
const MAY_BE_CLUSTER_WIDE = { attribution: 'aliased', rivals: [[wholeClusterSuspect]] } as const;

function findingFor(view: RunView, identity: string, { id }: CredentialMistake): NamedFinding {
  if (id === 'token-lacks-scope') return { id, variant: hasScopeInMysql(view, identity, 'api') ? 'granted' : undefined };
  if (id === 'token-unknown-everywhere') return { id, variant: isUser(view, identity) ? undefined : 'global' };
  // If MySQL confirms the declaration, the mistake is not in the cluster file.
  const isAsDeclared = isUser(view, identity) && ownerOf(view, identity) === identityOf(view, identity)?.username;
  return { id, variant: isAsDeclared ? 'as-declared' : undefined };
}

function claimFor(
  view: RunView,
  authFacts: AuthFacts,
  id: string,
  mistake: CredentialMistake,
  { mayBeClusterWide }: { readonly mayBeClusterWide: boolean },
): Claim {
  const [node = ''] = probedNodesOf(view);
  // With one user and no database to read, a revoked token looks like nodes that have all lost their database.
  const mayBeDatabase = mayBeClusterWide && isUser(view, id) && view.ctx.cluster.mysql === undefined;
  return makeClaim('credentials', {
    finding: mayBeDatabase ? { id: 'token-unknown-everywhere', variant: 'only-user' } : findingFor(view, id, mistake),
    suspects: [{ factor: 'identity', level: id }],
    facts: ownerFacts(view, id),
    next: identityProbeCommand(view, node, id),
    explains: explainedCases(view, authFacts, id, mistake.refusals),
    ...(mayBeClusterWide ? MAY_BE_CLUSTER_WIDE : {}),
    ...(mayBeDatabase && { rivals: [[mysqlSuspect]] }),
  });
}

function claimsForIdentity(view: RunView, authFacts: AuthFacts, id: string, mistake: CredentialMistake): readonly Claim[] {
  const cases = tokenAcceptanceCases(view).filter(({ test }) => test.identity === id && authFacts.authenticatingNodes.has(test.node ?? ''));
  const refused = cases.filter((judged) => wasRejectedAs(judged, ...mistake.refusals));
  if (refused.length === 0 || cases.some(isPassedCase)) return [];
  if (mistake.id !== 'token-unknown-everywhere') return [claimFor(view, authFacts, id, mistake, { mayBeClusterWide: false })];

  // A node on another database rejects the token of every user, so it says nothing about this token.
  const relevantRefusals = isUser(view, id) ? refused.filter((judged) => !authFacts.onOtherDatabase.has(judged.test.node ?? '')) : refused;
  const otherFailures = cases.filter((judged) => !refused.includes(judged) && isFailedCase(judged));
  if (relevantRefusals.length === 0 || otherFailures.length > 0) return [];
  const peers = view.ctx.cluster.identities.filter((other) => other.id !== id && other.kind === identityOf(view, id)?.kind);
  const isPeerAccepted = peers.some((other) => authFacts.accepted.has(other.id));
  // If all of several users are rejected, no single token is the cause.
  if (isUser(view, id) && peers.length > 0 && !isPeerAccepted) return [];
  return [claimFor(view, authFacts, id, mistake, { mayBeClusterWide: !isPeerAccepted })];
}

/** True if a node rejected a user's token as unknown outside `/api/u/`. A proxy that changes only `/api/u/` is then not the cause. */
const rejectsUsersOnOtherPaths = (view: RunView): boolean =>
  probedNodesOf(view)
    .flatMap((node) => exchangesWith(view, node))
    .filter(({ request: { bearer, path } }) => bearer.kind === 'identity' && isUser(view, bearer.id) && !path.startsWith('/api/u/'))
    .some(({ reading }) => reading.refusal === 'unknown-token');

/** Makes one claim for all users if the nodes read the declared database, but reject the token of every user as unknown. */
function claimsForAllUsers(view: RunView, authFacts: AuthFacts): readonly Claim[] {
  const cases = tokenAcceptanceCases(view).filter(
    ({ test }) => isUser(view, test.identity) && authFacts.authenticatingNodes.has(test.node ?? ''),
  );
  const users = uniq(cases.flatMap(({ test }) => test.identity ?? []));
  const readsDeclaredDatabase = casesOfCheck(view, 'shared-database').some(
    (judged) => judged.test.node !== undefined && isPassedCase(judged),
  );
  if (users.length < 2 || !readsDeclaredDatabase || !cases.every((judged) => wasRejectedAs(judged, 'unknown-token'))) return [];
  return [
    makeClaim('credentials', {
      finding: { id: 'token-unknown-everywhere', variant: 'every-user' },
      suspects: [{ factor: 'store', level: 'mysql' }],
      facts: ['the nodes accept a new token in the declared database'],
      explains: [
        ...users.flatMap((id) => explainedCases(view, authFacts, id, ['unknown-token'])),
        ...view.cases.filter((judged) => wasRejectedAs(judged, 'unknown-token') && dataString(judged, 'kind') === 'user'),
      ],
      ...(rejectsUsersOnOtherPaths(view) ? {} : MAY_BE_CLUSTER_WIDE),
    }),
  ];
}

/** If every node rejects an identity, the mistake is in the cluster file or in the token, and not in a node. */
export const credentials: Rule = {
  id: 'credentials',
  propose(view) {
    const authFacts: AuthFacts = {
      accepted: acceptedIdentities(view),
      authenticatingNodes: new Set(reachableTokenCheckingNodes(view)),
      onOtherDatabase: nodesOnOtherDatabase(view),
    };
    const claims = view.ctx.cluster.identities.flatMap(({ id }) =>
      MISTAKES.flatMap((mistake) => claimsForIdentity(view, authFacts, id, mistake)),
    );
    return [...claims, ...claimsForAllUsers(view, authFacts), ...claimsForSwappedTokens(view, claims)];
  },
};
