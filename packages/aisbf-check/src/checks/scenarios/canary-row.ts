import type { Identity } from '../../cluster-file/cluster.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { BracketRequest } from '../../model/probe-request.js';
import type { ProbeKind, TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { allowed, probedNodes, writableUsers } from '../core/nodes.js';
import { fail } from '../core/results.js';
import { shared } from '../core/shared.js';
import { bracketRequest } from '../probes/bracket.js';
import { tokenProbe, toNode } from '../probes/http.js';
import { tokenRow } from '../probes/token-row.js';

/** ONE bracket for all nodes: a token row is put into the declared database, every node is asked whether it knows it, and it is taken out. */
function canaryBracket(ctx: CheckContext, identity: Identity): BracketRequest {
  const row = tokenRow(ctx, identity, 'shared-database');
  return bracketRequest({
    title: `a token row of ${identity.username ?? ''}, asked for on every node`,
    effect: 'mutates',
    setup: [row.leftoversRemoved, row.putIn],
    before: [row.isThere],
    stimuli: probedNodes(ctx.cluster).map((node) => tokenProbe(ctx, toNode(node.id), { kind: 'ephemeral', name: row.ephemeral })),
    teardown: [row.takenOut],
  });
}

/** Number of the first row's column `n`; undefined where there is none. */
export function countOf(outcome: Outcome | undefined): number | undefined {
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const n = outcome.answer.rows[0]?.['n'];
  return n === undefined || n === null ? undefined : Number(n);
}

/** Returns the key that the cluster file lacks for a canary row, or undefined if it lacks none. */
export function missingForCanary(ctx: CheckContext): 'writeUrl' | 'testUser' | undefined {
  if (ctx.cluster.mysql?.writeUrl === undefined) return 'writeUrl';
  return writableUsers(ctx).length === 0 ? 'testUser' : undefined;
}

export const mayInsert = (ctx: CheckContext): boolean => allowed(ctx, 'mutates') && missingForCanary(ctx) === undefined;

/** A canary row, and what came of it. */
export interface Canary {
  readonly identity: Identity;
  readonly bracket: BracketRequest;
  readonly observation: Observation;
}

/** A user that is not in the database says nothing of the nodes. */
const isAbsent = ({ outcome }: Observation): boolean =>
  outcome.kind === 'answered' &&
  outcome.answer.kind === 'bracket' &&
  countOf(outcome.answer.before[0]) === 0 &&
  outcome.answer.problems.length === 0;

/**
 * Inserts a canary row for the dedicated test user, while every node is asked for it. Undefined where that is not allowed, not declared, or the
 * database lacks that user.
 */
export const canaryRow = shared(
  () => '',
  function* (ctx, _: undefined): Judging<Canary | undefined> {
    if (!mayInsert(ctx)) return undefined;
    for (const identity of writableUsers(ctx)) {
      const bracket = canaryBracket(ctx, identity);
      const observation = yield* observe(bracket);
      if (!isAbsent(observation)) return { identity, bracket, observation };
    }
    return undefined;
  },
);

/** No node is at fault for a row that somebody else deleted. */
export const rowVanished = (key: string): TestResult<{ readonly code: 'row-vanished'; readonly data: ProbeKind['data'] }> =>
  fail('row-vanished', 'a canary row in user_api_tokens was gone before this run deleted it', [key]);
