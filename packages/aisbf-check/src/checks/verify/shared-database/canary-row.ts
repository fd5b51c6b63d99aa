import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes, writableUsers } from '../../../engine/nodes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { tokenProbe, toNode } from '../../../engine/probes/http.js';
import { canaryTokenStatements } from '../../../engine/probes/token-row.js';
import { fail } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { Observation, Outcome } from '../../../model/observation.js';
import type { BracketRequest } from '../../../model/probe-request.js';
import type { ProbeKind, TestResult } from '../../../model/test-result.js';

function canaryBracket(ctx: CheckContext, identity: Identity): BracketRequest {
  const row = canaryTokenStatements(ctx, identity, 'shared-database');
  return bracketRequest({
    title: `a token row of ${identity.username ?? ''}, asked for on every node`,
    effect: 'mutates',
    setup: [row.deleteLeftovers, row.insert],
    before: [row.count],
    stimuli: probedNodes(ctx.cluster).map((node) => tokenProbe(ctx, toNode(node.id), { kind: 'ephemeral', name: row.ephemeral })),
    teardown: [row.remove],
  });
}

/** Returns the result of a `SELECT COUNT(*) AS n` query, or undefined if there is none. */
export function sqlCountOf(outcome: Outcome | undefined): number | undefined {
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const count = outcome.answer.rows[0]?.['n'];
  return count === undefined || count === null ? undefined : Number(count);
}

export function settingMissingForCanary(ctx: CheckContext): 'writeUrl' | 'testUser' | undefined {
  if (ctx.cluster.mysql?.writeUrl === undefined) return 'writeUrl';
  return writableUsers(ctx).length === 0 ? 'testUser' : undefined;
}

export const mayInsertCanary = (ctx: CheckContext): boolean =>
  isEffectAllowed(ctx, 'mutates') && settingMissingForCanary(ctx) === undefined;

/** A token row that this run inserts into the declared database. A node that knows the token uses that database. */
export interface Canary {
  readonly identity: Identity;
  readonly bracket: BracketRequest;
  readonly observation: Observation;
}

/** Whether no row was inserted because the database lacks the user. Such a probe proves nothing about the nodes. */
function isUserMissing({ outcome }: Observation): boolean {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return false;
  const { before, problems } = outcome.answer;
  const insertedRows = sqlCountOf(before[0]);
  return insertedRows === 0 && problems.length === 0;
}

/**
 * Inserts a canary row for the dedicated test user and tries the token on every node. Returns undefined if writes are not allowed or not
 * configured, or if the database lacks that user.
 */
export const insertAndTryCanaryRow = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<Canary | undefined> {
    if (!mayInsertCanary(ctx)) return undefined;
    for (const identity of writableUsers(ctx)) {
      const bracket = canaryBracket(ctx, identity);
      const observation = yield* observe(bracket);
      if (!isUserMissing(observation)) return { identity, bracket, observation };
    }
    return undefined;
  },
);

/** No node is at fault for a canary row that something else deleted. */
export const canaryVanishedResult = (key: string): TestResult<{ readonly code: 'row-vanished'; readonly data: ProbeKind['data'] }> =>
  fail('row-vanished', 'a canary row in user_api_tokens was gone before this run deleted it', [key]);
