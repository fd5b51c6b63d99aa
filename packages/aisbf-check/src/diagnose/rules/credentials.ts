import {
  acceptedCases,
  casesOf,
  failed,
  failedWith,
  identityOf,
  isOfCheck,
  isUser,
  nodesOf,
  passed,
  plural,
  refusedAs,
  text,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Refusal } from '../../model/refusal.js';
import { probeIdentity } from '../describe/follow-up.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { isGlobalCase } from '../facts/case-kinds.js';
import { isBlocked } from '../facts/consequences.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { acceptedIdentities, nodesOnOtherDatabase, nodesWithAuthSignal } from '../facts/node-states.js';
import { everything } from '../facts/suspects.js';
import { ownerFacts, ownerOf } from '../facts/token-owners.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { exchangedTokens } from './exchanged-tokens.js';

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

/** What the run has shown about identities and nodes. */
interface Known {
  /** The identities that some node accepts. */
  readonly accepted: ReadonlySet<string>;
  /** The nodes whose responses show whether a token is valid. */
  readonly authenticatingNodes: ReadonlySet<string>;
  readonly onOtherDatabase: ReadonlySet<string>;
}

const identityUsedBy = (view: RunView, testCase: JudgedCase): string | undefined =>
  testCase.cell.identity ??
  (isOfCheck(testCase, 'consistency') ? view.ctx.cluster.consistency.find((one) => one.id === testCase.cell.part)?.as : undefined);

/** Returns the blocked test cases, unless another accepted identity of the same kind could have replaced this one. */
function blockedWithoutIdentity(view: RunView, known: Known, id: string): readonly JudgedCase[] {
  const refused = acceptedCases(view).filter((testCase) => testCase.cell.identity === id);
  const declaredKind = identityOf(view, id)?.kind;
  const trueKind = refused.some((testCase) => refusedAs(testCase, 'global-token-on-user-path'))
    ? 'global'
    : refused.some((testCase) => refusedAs(testCase, 'user-token-on-global-path'))
      ? 'user'
      : declaredKind;
  const others = view.ctx.cluster.identities.filter(
    (other) => other.id !== id && (other.kind === trueKind || other.kind === declaredKind) && known.accepted.has(other.id),
  );
  const hasSubstitute = (kind: string | undefined): boolean => others.some((other) => other.kind === kind);
  return hasSubstitute(trueKind) && hasSubstitute(declaredKind) ? [] : view.cells.filter(isBlocked);
}

function explainedCases(view: RunView, known: Known, id: string, refusals: readonly Refusal[]): readonly JudgedCase[] {
  const casesOfIdentity = view.cells.filter((testCase) => identityUsedBy(view, testCase) === id);
  // A token that is declared as the wrong kind is rejected, or accepted, on other paths than its declaration predicts.
  const refusedHere = casesOfIdentity.filter(
    (testCase) =>
      refusedAs(testCase, ...refusals) ||
      failedWith(testCase, 'row-differs') ||
      (isOfCheck(testCase, 'auth-matrix') && failedWith(testCase, 'refused', 'let-in')),
  );
  const chats = view.cells.filter((testCase) => testCase.verdict.status === 'unknown' && text(testCase, 'chat') === 'refused');
  const probes = view.cells.filter(
    (testCase) =>
      testCase.cell.identity === undefined &&
      refusedAs(testCase, ...refusals.filter((one) => one !== 'unknown-token' || !isUser(view, id))),
  );
  return [...refusedHere, ...casesOfIdentity.filter(isBlocked), ...chats, ...probes, ...blockedWithoutIdentity(view, known, id)];
}

function findingFor(view: RunView, identity: string, { id }: CredentialMistake): NamedFinding {
  if (id === 'token-lacks-scope') return { id };
  if (id === 'token-unknown-everywhere') return { id, variant: isUser(view, identity) ? undefined : 'global' };
  // If MySQL confirms the declaration, the mistake is not in the cluster file.
  const isAsDeclared = isUser(view, identity) && ownerOf(view, identity) === identityOf(view, identity)?.username;
  return { id, variant: isAsDeclared ? 'as-declared' : undefined };
}

function claimFor(
  view: RunView,
  known: Known,
  id: string,
  pattern: CredentialMistake,
  cases: readonly JudgedCase[],
  withoutPeers: boolean,
): Claim {
  const [node = ''] = nodesOf(view);
  const refusals = unique(cases.flatMap((testCase) => text(testCase, 'refusal') ?? []));
  return makeClaim('credentials', {
    finding: findingFor(view, id, pattern),
    suspects: [{ factor: 'identity', level: id }],
    facts: [
      `${plural(cases.length, 'node')} of ${nodesOf(view).length} reject ${id} as it is declared (${refusals.join(', ')}); none accepts it`,
      ...ownerFacts(view, id),
    ],
    next: probeIdentity(view, node, id),
    explains: explainedCases(view, known, id, pattern.refusals),
    ...(withoutPeers ? { attribution: 'aliased' as const, rivals: [[everything]] } : {}),
  });
}

function claimsForIdentity(view: RunView, known: Known, id: string, pattern: CredentialMistake): readonly Claim[] {
  const cases = acceptedCases(view).filter(({ cell }) => cell.identity === id && known.authenticatingNodes.has(cell.node ?? ''));
  const refused = cases.filter((testCase) => refusedAs(testCase, ...pattern.refusals));
  if (refused.length === 0 || cases.some(passed)) return [];
  if (pattern.id !== 'token-unknown-everywhere') return [claimFor(view, known, id, pattern, refused, false)];

  // A node on another database rejects the token of every user, so it says nothing about this token.
  const meant = isUser(view, id) ? refused.filter((testCase) => !known.onOtherDatabase.has(testCase.cell.node ?? '')) : refused;
  const others = cases.filter((testCase) => !refused.includes(testCase) && failed(testCase));
  if (meant.length === 0 || others.length > 0) return [];
  const peers = view.ctx.cluster.identities.filter((other) => other.id !== id && other.kind === identityOf(view, id)?.kind);
  const isPeerAccepted = peers.some((other) => known.accepted.has(other.id));
  if (isUser(view, id) && peers.length > 0 && !isPeerAccepted) return [];
  return [claimFor(view, known, id, pattern, meant, !isPeerAccepted)];
}

/** True if a node rejected a user's token as unknown outside the users' paths. That rules out a proxy which changes only those paths. */
const rejectsUsersOnOtherPaths = (view: RunView): boolean =>
  nodesOf(view)
    .flatMap((node) => exchangesWith(view, node))
    .filter(({ request: { bearer, path } }) => bearer.kind === 'identity' && isUser(view, bearer.id) && !path.startsWith('/api/u/'))
    .some(({ reading }) => reading.refusal === 'unknown-token');

/** Makes one claim for all users if the nodes read the declared database, but reject the token of every user as unknown. */
function everyUser(view: RunView, known: Known): readonly Claim[] {
  const cases = acceptedCases(view).filter(({ cell }) => isUser(view, cell.identity) && known.authenticatingNodes.has(cell.node ?? ''));
  const users = unique(cases.flatMap(({ cell }) => cell.identity ?? []));
  const isRead = casesOf(view, 'shared-database').some((testCase) => testCase.cell.node !== undefined && passed(testCase));
  if (users.length < 2 || !isRead || !cases.every((testCase) => refusedAs(testCase, 'unknown-token'))) return [];
  return [
    makeClaim('credentials', {
      finding: { id: 'token-unknown-everywhere', variant: 'every-user' },
      suspects: [{ factor: 'store', level: 'mysql' }],
      facts: [`every node rejects the tokens of ${users.join(', ')} as unknown`, 'the nodes accept a new token in the declared database'],
      explains: [
        ...users.flatMap((id) => explainedCases(view, known, id, ['unknown-token'])),
        ...view.cells.filter((testCase) => refusedAs(testCase, 'unknown-token') && text(testCase, 'kind') === 'user'),
      ],
      ...(rejectsUsersOnOtherPaths(view) ? {} : { attribution: 'aliased' as const, rivals: [[everything]] }),
    }),
  ];
}

/** Makes one claim if the nodes reject all of several global tokens as unknown, because one list holds them all. */
function everyGlobalToken(view: RunView, known: Known): readonly Claim[] {
  const cases = acceptedCases(view).filter(
    (testCase) => isGlobalCase(view, testCase) && known.authenticatingNodes.has(testCase.cell.node ?? ''),
  );
  const identities = unique(cases.flatMap(({ cell }) => cell.identity ?? []));
  const [[first, second], [node = '']] = [identities, nodesOf(view)];
  if (first === undefined || second === undefined || !cases.every((testCase) => refusedAs(testCase, 'unknown-token'))) return [];
  return [
    makeClaim('credentials', {
      finding: { id: 'token-unknown-everywhere', variant: 'global' },
      suspects: identities.map((level) => ({ factor: 'identity', level })),
      facts: [`every node rejects all declared global tokens as unknown: ${identities.join(', ')}`],
      next: probeIdentity(view, node, first),
      explains: identities.flatMap((id) => explainedCases(view, known, id, ['unknown-token'])),
    }),
  ];
}

/** Proposes findings for identities that every node rejects. The mistake is then in the cluster file or in the token, and not in a node. */
export const credentials: Rule = {
  id: 'credentials',
  propose(view) {
    const known: Known = {
      accepted: acceptedIdentities(view),
      authenticatingNodes: new Set(nodesWithAuthSignal(view)),
      onOtherDatabase: nodesOnOtherDatabase(view),
    };
    const claims = view.ctx.cluster.identities.flatMap(({ id }) =>
      MISTAKES.flatMap((pattern) => claimsForIdentity(view, known, id, pattern)),
    );
    return [...claims, ...everyUser(view, known), ...everyGlobalToken(view, known), ...exchangedTokens(view, claims)];
  },
};
