import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs } from '../../../engine/convergence.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { probedNodes, writableUsers } from '../../../engine/nodes.js';
import { polledChangesOf, sqlResponseOf } from '../../../engine/outcomes.js';
import { convergenceRequest } from '../../../engine/probes/convergence.js';
import { tokenProbe, toNode } from '../../../engine/probes/http.js';
import { canaryTokenStatements, type TokenRow } from '../../../engine/probes/token-row.js';
import { needMissing } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { Outcome } from '../../../model/observation.js';
import type { Change, ConvergenceRequest, HttpRequest, ResponseCondition, Step } from '../../../model/probe-request.js';
import { isDeactivated } from '../identities/token-owner.js';

/** The polling request uses a path that is closed to user tokens. The node's rejection shows whether it knows the token. */
const TOKEN_KNOWN: ResponseCondition = { kind: 'refusal', refusal: 'user-token-on-global-path' };
const TOKEN_UNKNOWN: ResponseCondition = { kind: 'refusal', refusal: 'unknown-token' };

/** The changes that can be made to a temporary token in MySQL, in their order. */
export const changeNames = ['added', 'switched-off', 'switched-on', 'deleted'] as const;
export type ChangeName = (typeof changeNames)[number];

/** Checks that request the same changes share one probe. */
const changesAsKey = (names: readonly ChangeName[]): string => names.join();

/**
 * Makes changes to a temporary token of the test user, polls every node after each, and returns the probe that did so. Returns undefined
 * if the database lacks that user. Ends the test case if the user is deactivated. Only an old record has several users to try.
 *
 * @example For `['added']`, a token of the user `probe` is inserted. Each node is polled with it until its response is no longer
 * `403 "Invalid authentication token"`, by default for at most 5 s. The token is then deleted.
 */
export const changeTokenAndPollNodes = sharedAcrossCases(changesAsKey, function* (ctx, names): Judging<ConvergenceRequest | undefined> {
  for (const user of writableUsers(ctx)) {
    const probe = tokenLifecycleProbe(ctx, user, names);
    const { outcome } = yield* observe(probe);
    if (isUserMissing(outcome)) continue;
    if (isUnknownToAllNodes(outcome) && (yield* isDeactivated(user)))
      end(needMissing('an active user', `${user.username} is deactivated, so no node accepts a new token of that user`));
    return probe;
  }
  return undefined;
});

/** The first change is the INSERT, which looks the user up in the table `users`. It adds no row if the user is not there. */
function isUserMissing(outcome: Outcome): boolean {
  const insert = polledChangesOf(outcome)?.[0];
  return sqlResponseOf(insert?.made)?.affected === 0;
}

/** Whether no poll of any node showed the inserted token. */
function isUnknownToAllNodes(outcome: Outcome): boolean {
  const insert = polledChangesOf(outcome)?.[0];
  if (insert === undefined) return false;
  return insert.watched.every(({ shown }) => shown === undefined);
}

function tokenLifecycleProbe(ctx: CheckContext, user: Identity, names: readonly ChangeName[]): ConvergenceRequest {
  // The row is named after the check `revocation`, whichever check requests it, so that all of them build the same probe.
  const ownerCheck = 'revocation';
  const descriptionSuffix = ' revocation';
  const row = canaryTokenStatements(ctx, user, ownerCheck, descriptionSuffix);
  return convergenceRequest({
    title: `the life of a token of ${user.username ?? ''}, watched by every node`,
    effect: 'mutates',
    setup: [row.deleteLeftovers],
    changes: names.map((name) => changeOf(ctx, row, name)),
    teardown: [row.remove],
  });
}

/** Describes one change: the statement that makes it, and how each node is polled until it goes from the old state to the new one. */
function changeOf(ctx: CheckContext, row: TokenRow, name: ChangeName): Change {
  const makesTokenValid = name === 'added' || name === 'switched-on';
  const [oldState, newState] = makesTokenValid ? [TOKEN_UNKNOWN, TOKEN_KNOWN] : [TOKEN_KNOWN, TOKEN_UNKNOWN];
  return {
    name,
    make: statementFor(row, name),
    withinMs: convergenceWindowMs(ctx),
    watchers: probedNodes(ctx.cluster).map(({ id }) => ({
      node: id,
      ask: pollingRequest(ctx, id, row, name),
      until: newState,
      meanwhile: oldState,
    })),
  };
}

function statementFor(row: TokenRow, name: ChangeName): Step {
  const statements = { added: row.insert, 'switched-off': row.setActive(0), 'switched-on': row.setActive(1), deleted: row.remove };
  return statements[name];
}

function pollingRequest(ctx: CheckContext, node: string, row: TokenRow, name: ChangeName): HttpRequest {
  // The runner generates the token, so that it never enters the record. A request refers to it by name.
  const request = tokenProbe(ctx, toNode(node), { kind: 'ephemeral', name: row.ephemeral });
  // Requests with equal keys share one recorded response, so each change needs a key of its own.
  return { ...request, key: `${request.key} ${name}` };
}
