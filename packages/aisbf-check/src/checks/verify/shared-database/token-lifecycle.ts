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
import type { Change, ConvergenceRequest, HttpRequest, ResponseCondition } from '../../../model/probe-request.js';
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
 * if the database lacks that user. Ends the test case if the user is deactivated.
 *
 * @example For `['added']`, a token of the user `probe` is inserted. Each node is polled with it until its response is no longer
 * `403 "Invalid authentication token"`, by default for at most 5 s. The token is then deleted.
 */
export const changeTokenAndPollNodes = sharedAcrossCases(changesAsKey, function* (ctx, names): Judging<ConvergenceRequest | undefined> {
  // The list holds only the test user. Older versions of this tool tried every user, and the replay of their runs still does.
  for (const user of writableUsers(ctx)) {
    const probe = tokenLifecycleProbe(ctx, user, names);
    const { outcome } = yield* observe(probe);
    // The first change is the INSERT. `made` is the statement's outcome, and `watched` has the polls of each node.
    const insert = polledChangesOf(outcome)?.[0];
    // The INSERT looks the user up in the table `users`, and adds no row if the user is not there.
    const isUserMissing = sqlResponseOf(insert?.made)?.affected === 0;
    if (isUserMissing) continue;
    // If no poll of any node has shown the token, the user may be the cause, and not the nodes.
    const isUnknownToAllNodes = insert?.watched.every(({ shown }) => shown === undefined);
    if (isUnknownToAllNodes && (yield* isDeactivated(user)))
      end(needMissing('an active user', `${user.username} is deactivated, so no node accepts a new token of that user`));
    return probe;
  }
  return undefined;
});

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
  const statements = { added: row.insert, 'switched-off': row.setActive(0), 'switched-on': row.setActive(1), deleted: row.remove };
  return {
    name,
    make: statements[name],
    withinMs: convergenceWindowMs(ctx),
    // The request `ask` is repeated while the response meets `meanwhile`. The node shows the change if the response then meets `until`.
    watchers: probedNodes(ctx.cluster).map(({ id }) => ({
      node: id,
      ask: pollingRequest(ctx, id, row, name),
      until: newState,
      meanwhile: oldState,
    })),
  };
}

function pollingRequest(ctx: CheckContext, node: string, row: TokenRow, name: ChangeName): HttpRequest {
  // The runner generates the token, so that it never enters the record. A request refers to it by name.
  const request = tokenProbe(ctx, toNode(node), { kind: 'ephemeral', name: row.ephemeral });
  // Requests with equal keys share one recorded response, so each change needs a key of its own.
  return { ...request, key: `${request.key} ${name}` };
}
