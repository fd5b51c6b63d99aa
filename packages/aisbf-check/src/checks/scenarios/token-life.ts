import type { Identity } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { Change, ConvergenceRequest, HttpRequest, Sight, Step } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { end, type Judging, observe } from '../core/judging.js';
import { probedNodes, writableUsers } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { shared } from '../core/shared.js';
import { convergenceRequest } from '../probes/convergence.js';
import { tokenProbe, toNode } from '../probes/http.js';
import { type TokenRow, tokenRow } from '../probes/token-row.js';
import { windowMs } from './convergence.js';
import { isDeactivated } from './token-owner.js';

const KNOWN: Sight = { kind: 'refusal', refusal: 'user-token-on-global-path' };
const UNKNOWN: Sight = { kind: 'refusal', refusal: 'unknown-token' };

/** What happens to the token, in this order. */
export const changeNames = ['added', 'switched-off', 'switched-on', 'deleted'] as const;
export type ChangeName = (typeof changeNames)[number];

const statementFor = (row: TokenRow, name: ChangeName): Step =>
  ({ added: row.putIn, 'switched-off': row.switched(0), 'switched-on': row.switched(1), deleted: row.takenOut })[name];

/** The token probe once more for each change: its responses are other ones. */
function probe(ctx: CheckContext, node: string, row: TokenRow, name: ChangeName): HttpRequest {
  const sent = tokenProbe(ctx, toNode(node), { kind: 'ephemeral', name: row.ephemeral });
  return { ...sent, key: `${sent.key} ${name}` };
}

function changeOf(ctx: CheckContext, row: TokenRow, name: ChangeName): Change {
  const isKnown = name === 'added' || name === 'switched-on';
  return {
    name,
    make: statementFor(row, name),
    withinMs: windowMs(ctx),
    watchers: probedNodes(ctx.cluster).map(({ id }) => ({
      node: id,
      ask: probe(ctx, id, row, name),
      until: isKnown ? KNOWN : UNKNOWN,
      meanwhile: isKnown ? UNKNOWN : KNOWN,
    })),
  };
}

/** ONE series for all nodes: these changes of a token row of that user, one after the other. It is removed in the end. */
function tokenLife(ctx: CheckContext, identity: Identity, names: readonly ChangeName[]): ConvergenceRequest {
  const row = tokenRow(ctx, identity, 'revocation', ' revocation');
  return convergenceRequest({
    title: `the life of a token of ${identity.username ?? ''}, watched by every node`,
    effect: 'mutates',
    setup: [row.leftoversRemoved],
    changes: names.map((name) => changeOf(ctx, row, name)),
    teardown: [row.takenOut],
  });
}

/** The database does not have the user, so the row could not be put there. */
function isAbsent({ outcome }: Observation): boolean {
  const made = outcome.kind === 'answered' && outcome.answer.kind === 'convergence' ? outcome.answer.changes[0]?.made : undefined;
  return made?.kind === 'answered' && made.answer.kind === 'sql' && made.answer.affected === 0;
}

const isShownNowhere = ({ outcome }: Observation): boolean =>
  outcome.kind === 'answered' &&
  outcome.answer.kind === 'convergence' &&
  outcome.answer.changes[0]?.watched.every(({ shown }) => shown === undefined) === true;

/**
 * Changes a token of the dedicated test user while every node is watched. Undefined where the database lacks that user. Checks that want the
 * same changes share them.
 */
export const watchedToken = shared(
  (names: readonly ChangeName[]) => names.join(),
  function* (ctx, names): Judging<ConvergenceRequest | undefined> {
    for (const identity of writableUsers(ctx)) {
      const request = tokenLife(ctx, identity, names);
      const observation = yield* observe(request);
      if (isAbsent(observation)) continue;
      if (isShownNowhere(observation) && (yield* isDeactivated(identity)))
        end(needMissing('an active user', `${identity.username} is deactivated, so no node accepts a new token of that user`));
      return request;
    }
    return undefined;
  },
);
