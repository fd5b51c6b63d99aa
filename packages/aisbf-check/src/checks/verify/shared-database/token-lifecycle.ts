import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs } from '../../../engine/convergence.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { probedNodes, writableUsers } from '../../../engine/nodes.js';
import { convergenceRequest } from '../../../engine/probes/convergence.js';
import { tokenProbe, toNode } from '../../../engine/probes/http.js';
import { canaryTokenStatements, type TokenRow } from '../../../engine/probes/token-row.js';
import { needMissing } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { Observation } from '../../../model/observation.js';
import type { Change, ConvergenceRequest, HttpRequest, ResponseCondition, Step } from '../../../model/probe-request.js';
import { isDeactivated } from '../identities/token-owner.js';

/** The polling request uses a path that is closed to user tokens. The node's rejection shows whether it knows the token. */
const TOKEN_KNOWN: ResponseCondition = { kind: 'refusal', refusal: 'user-token-on-global-path' };
const TOKEN_UNKNOWN: ResponseCondition = { kind: 'refusal', refusal: 'unknown-token' };

export const changeNames = ['added', 'switched-off', 'switched-on', 'deleted'] as const;
export type ChangeName = (typeof changeNames)[number];

const statementFor = (row: TokenRow, name: ChangeName): Step =>
  ({ added: row.insert, 'switched-off': row.setActive(0), 'switched-on': row.setActive(1), deleted: row.remove })[name];

/** Each change gets a separate request key, because the responses differ. */
function pollingRequest(ctx: CheckContext, node: string, row: TokenRow, name: ChangeName): HttpRequest {
  const request = tokenProbe(ctx, toNode(node), { kind: 'ephemeral', name: row.ephemeral });
  return { ...request, key: `${request.key} ${name}` };
}

function changeOf(ctx: CheckContext, row: TokenRow, name: ChangeName): Change {
  const isKnown = name === 'added' || name === 'switched-on';
  return {
    name,
    make: statementFor(row, name),
    withinMs: convergenceWindowMs(ctx),
    watchers: probedNodes(ctx.cluster).map(({ id }) => ({
      node: id,
      ask: pollingRequest(ctx, id, row, name),
      until: isKnown ? TOKEN_KNOWN : TOKEN_UNKNOWN,
      meanwhile: isKnown ? TOKEN_UNKNOWN : TOKEN_KNOWN,
    })),
  };
}

function tokenLifecycleRequest(ctx: CheckContext, identity: Identity, names: readonly ChangeName[]): ConvergenceRequest {
  const ownerCheck = 'revocation';
  const descriptionSuffix = ' revocation';
  const row = canaryTokenStatements(ctx, identity, ownerCheck, descriptionSuffix);
  return convergenceRequest({
    title: `the life of a token of ${identity.username ?? ''}, watched by every node`,
    effect: 'mutates',
    setup: [row.deleteLeftovers],
    changes: names.map((name) => changeOf(ctx, row, name)),
    teardown: [row.remove],
  });
}

function isUserMissing({ outcome }: Observation): boolean {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence') return false;
  const insert = outcome.answer.changes[0]?.made;
  return insert?.kind === 'answered' && insert.answer.kind === 'sql' && insert.answer.affected === 0;
}

const isUnknownToAllNodes = ({ outcome }: Observation): boolean =>
  outcome.kind === 'answered' &&
  outcome.answer.kind === 'convergence' &&
  outcome.answer.changes[0]?.watched.every(({ shown }) => shown === undefined) === true;

/**
 * Changes a token of the dedicated test user while every node is polled, and returns the probe that did so. Returns undefined if the
 * database lacks that user. Checks that request the same changes share the probe.
 */
export const changeTokenAndPollNodes = sharedAcrossCases(
  (names: readonly ChangeName[]) => names.join(),
  function* (ctx, names): Judging<ConvergenceRequest | undefined> {
    for (const identity of writableUsers(ctx)) {
      const request = tokenLifecycleRequest(ctx, identity, names);
      const observation = yield* observe(request);
      if (isUserMissing(observation)) continue;
      if (isUnknownToAllNodes(observation) && (yield* isDeactivated(identity)))
        end(needMissing('an active user', `${identity.username} is deactivated, so no node accepts a new token of that user`));
      return request;
    }
    return undefined;
  },
);
