import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes, writableUsers } from '../../../engine/nodes.js';
import { sqlCountOf, stepResultsOf } from '../../../engine/outcomes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { tokenProbe, toNode } from '../../../engine/probes/http.js';
import { canaryTokenStatements } from '../../../engine/probes/token-row.js';
import { fail } from '../../../engine/results.js';
import { oncePerRun } from '../../../engine/shared.js';
import type { BracketResponse, Outcome } from '../../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../../model/probe-request.js';
import type { ProbeKind, TestResult } from '../../../model/test-result.js';

/** A canary row is a random API token that this run inserts into MySQL for a moment. A node that knows the token uses that database. */
export interface Canary {
  /** The user whom the token belongs to. */
  readonly owner: Identity;
  /** The probe that inserted the row, tried its token on every node, and deleted the row. */
  readonly probe: BracketRequest;
  readonly outcome: Outcome;
}

/** Returns what the cluster file lacks for a canary row: a MySQL account that may write, or a user who is marked as the test user. */
export function settingMissingForCanary(ctx: CheckContext): 'writeUrl' | 'testUser' | undefined {
  if (ctx.cluster.mysql?.writeUrl === undefined) return 'writeUrl';
  return writableUsers(ctx).length === 0 ? 'testUser' : undefined;
}

/** The permission `mutates` lets the run write test rows. */
export const mayInsertCanary = (ctx: CheckContext): boolean =>
  isEffectAllowed(ctx, 'mutates') && settingMissingForCanary(ctx) === undefined;

/**
 * Inserts a canary row for the test user, tries its token on every node, and deletes the row. Returns undefined if writes are not allowed
 * or not configured, or if the database lacks that user.
 *
 * @example With the test user `probe` and three nodes, one row of `probe` is inserted, and each node gets one request with its token.
 */
export const insertAndTryCanaryRow = oncePerRun(function* (ctx): Judging<Canary | undefined> {
  if (!mayInsertCanary(ctx)) return undefined;
  // The list holds only the test user. Older versions of this tool tried every user, and the replay of their runs still does.
  for (const owner of writableUsers(ctx)) {
    const probe = canaryProbe(ctx, owner);
    const { outcome } = yield* observe(probe);
    if (!isOwnerMissing(outcome)) return { owner, probe, outcome };
  }
  return undefined;
});

/** Builds a bracket: one probe that runs the SQL of `setup` and `before`, then the HTTP requests (`stimuli`), and always `teardown`. */
function canaryProbe(ctx: CheckContext, owner: Identity): BracketRequest {
  const row = canaryTokenStatements(ctx, owner, 'shared-database');
  // The runner generates the token, so that it never enters the record. A request refers to it by name.
  const canaryToken = { kind: 'ephemeral', name: row.ephemeral } as const;
  return bracketRequest({
    title: `a token row of ${owner.username ?? ''}, asked for on every node`,
    effect: 'mutates',
    setup: [row.deleteLeftovers, row.insert],
    before: [row.count],
    stimuli: probedNodes(ctx.cluster).map((node) => tokenProbe(ctx, toNode(node.id), canaryToken)),
    teardown: [row.remove],
  });
}

/** Returns how many canary rows existed between the INSERT and the requests to the nodes. */
export const insertedRowCount = (steps: BracketResponse): number | undefined => sqlCountOf(steps.before[0]);

/** Returns the request with which the canary's token was tried on this node. */
export const tokenRequestTo = (node: string, { probe }: Canary): HttpRequest | undefined =>
  probe.stimuli.find(({ to }) => to.kind === 'node' && to.id === node);

/** The INSERT looks the owner up in the table `users`. If it adds no row and reports no error, the database lacks that user. */
function isOwnerMissing(outcome: Outcome): boolean {
  const steps = stepResultsOf(outcome);
  if (steps === undefined) return false;
  return insertedRowCount(steps) === 0 && steps.problems.length === 0;
}

/** Builds the failure for a canary row that something else deleted. It has a code of its own, because no node is at fault. */
export const canaryVanishedResult = (key: string): TestResult<{ readonly code: 'row-vanished'; readonly data: ProbeKind['data'] }> =>
  fail('row-vanished', 'a canary row in user_api_tokens disappeared before this run could delete it', [key]);
