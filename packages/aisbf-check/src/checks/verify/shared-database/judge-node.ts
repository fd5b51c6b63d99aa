import type { CheckContext } from '../../../engine/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../../../engine/choices.js';
import type { Judging } from '../../../engine/judging.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { needMissing, notApplicable, skippedForMissingSetting, withData } from '../../../engine/results.js';
import type { Effect } from '../../../model/effect.js';
import { encodePermissionSets } from '../../../model/permission-sets.js';
import { proveByCanaryRow } from './canary-proof.js';
import { settingMissingForCanary } from './canary-row.js';
import { type ExistingTokenProof, proveByExistingToken } from './existing-token-proof.js';
import type { DatabaseResult } from './kind.js';
import { chatThatWritesUsage } from './usage-rows.js';
import { proveByWrittenRow } from './written-row-proof.js';

/**
 * Decides whether a node uses the declared database, which is the MySQL of the cluster file. There are three proofs:
 * 1. Existing token: the node must know a user token of that database. A copy would know it too, so this proof can only fail a node.
 * 2. Canary row: the node must know a random token that the run has just inserted. If this proof works, it decides.
 * 3. Written row: a request to the node must leave a row in that database. This proof stands in if no canary row can be inserted.
 * @example `aisbf-3` uses a copy of the database. It knows the token of `admin`, but not the canary row, so it fails with `row-not-seen`
 * and `knowsDeclaredToken: true`. If the run may chat but not insert rows, the node fails with `usage-not-written` instead.
 */
export function* judgeNode(ctx: CheckContext, node: string): Judging<DatabaseResult> {
  if (isAuthenticationOff(ctx.cluster))
    return notApplicable('inconclusive', `only a user's token shows which database ${node} uses, and ${AUTHENTICATION_OFF}`);

  const existingToken = yield* proveByExistingToken(ctx, node);
  const canary = yield* proveByCanaryRow(ctx, node, existingToken.isKnown);
  if (canary === undefined) return yield* judgeWithoutCanary(ctx, node, existingToken);
  // A canary row that something else deleted says nothing about the node, and must not hide that the node misses an existing token.
  if (canary.code === 'row-vanished') return existingToken.problem?.code === 'token-unknown' ? existingToken.problem : canary;
  if (canary.status === 'unknown') return yield* judgeCanaryError(ctx, node, existingToken, canary);
  return withTokenKnowledge(canary, existingToken);
}

/** `existingToken.problem` is a failure, or the reason why that proof could not run. It is undefined if the node knows the token. */
function* judgeWithoutCanary(ctx: CheckContext, node: string, existingToken: ExistingTokenProof): Judging<DatabaseResult> {
  if (existingToken.problem?.status === 'fail') return existingToken.problem;
  const result = (yield* proveByWrittenRow(ctx, node)) ?? existingToken.problem;
  return result === undefined ? unprovenResult(ctx, node) : withTokenKnowledge(result, existingToken);
}

/** With these codes, no canary row was inserted: the INSERT failed, MySQL was unreachable, or it denied the account. */
const NOT_INSERTED: readonly DatabaseResult['code'][] = ['query-failed', 'store-unreachable', 'store-access'];

function* judgeCanaryError(ctx: CheckContext, node: string, token: ExistingTokenProof, error: DatabaseResult): Judging<DatabaseResult> {
  if (token.problem?.status === 'fail') return token.problem;
  if (!NOT_INSERTED.includes(error.code)) return withTokenKnowledge(error, token);
  const writtenRow = yield* proveByWrittenRow(ctx, node);
  return outweighsWrittenRow(error, writtenRow) ? error : withTokenKnowledge(writtenRow ?? error, token);
}

/** Adds whether the node knows an existing token. The diagnosis needs that to tell a copy of the database from an empty SQLite file. */
const withTokenKnowledge = (result: DatabaseResult, { isKnown }: ExistingTokenProof): DatabaseResult =>
  isKnown === undefined ? result : withData(result, { knowsDeclaredToken: isKnown });

/** Matches how the MySQL driver reports a dropped connection, such as `read ECONNRESET`. */
const DROPPED_CONNECTION = /ECONNRESET|Connection lost/;

/**
 * Decides whether the MySQL error that prevented the canary row is reported in place of the written-row proof.
 * @example The account of `mysql.writeUrl` lacks a grant, and a chat leaves its usage row. The missing grant is reported, not the pass.
 */
function outweighsWrittenRow(canaryError: DatabaseResult, writtenRow: DatabaseResult | undefined): boolean {
  // The user must learn that the account was denied, unless there is a failed node to report.
  if (canaryError.code === 'store-access') return writtenRow?.status !== 'fail';
  // A database that has just dropped this run's write may have dropped the node's write as well.
  const wasDropped = canaryError.code === 'store-unreachable' && DROPPED_CONNECTION.test(String(canaryError.data.message));
  return wasDropped && writtenRow?.code === 'usage-not-written';
}

/** Returns the permissions that would each let a node pass: `mutates` allows inserting a canary row, and `spends` causing a written row. */
export function permissionsForProof(ctx: CheckContext): readonly Effect[] {
  const permissions: Effect[] = [];
  if (settingMissingForCanary(ctx) === undefined) permissions.push('mutates');
  // A node writes a row for a dashboard request, which any cluster file allows. Older versions of this tool sent none, so the replay of
  // their runs (`legacyStores`) needs a route whose chat writes a row.
  const canCauseRow = !ctx.legacyStores || chatThatWritesUsage(ctx) !== undefined;
  if (canCauseRow) permissions.push('spends');
  return permissions;
}

/** Builds the result of a node that knows the existing token, when no other proof could run. It names the setting or permission to add. */
function unprovenResult(ctx: CheckContext, node: string): DatabaseResult {
  const reason = `reading alone cannot prove that ${node} uses the declared database`;
  const permissions = permissionsForProof(ctx);
  const missingSetting = settingMissingForCanary(ctx);
  // If no permission would help, the cluster file must change first.
  if (permissions.length === 0 && missingSetting !== undefined) return skippedForMissingSetting(missingSetting, reason);
  const notGranted = permissions.filter((permission) => !isEffectAllowed(ctx, permission));
  // `data.allow` tells the user what to permit, as alternative sets. Any one permission is enough, so each is a set of its own.
  const alternatives = notGranted.map((permission) => [permission]);
  const data = alternatives.length === 0 ? {} : { allow: encodePermissionSets(alternatives) };
  return needMissing(permissions.join(' or '), `${reason}: a copy of it would look the same`, [], data);
}
