import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, observe, type Responses } from '../../../engine/judging.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { fail, mutatesNotAllowed, pass, skippedForMissingSetting, withData } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { TestResult } from '../../../model/test-result.js';
import { settingMissingForCanary } from '../shared-database/canary-row.js';
import { findLoggingNode } from '../shared-database/dashboard-log.js';
import { possibleLag } from '../shared-database/replica.js';
import type { DatabaseStateKind } from './kind.js';
import { mysqlRequestsFailedWith } from './refusals.js';
import { nodesWriteRequest, settingsRequest } from './requests.js';
import { judgeTables } from './tables.js';
import { countUsageBeforeChats, judgeUsage } from './usage.js';
import { mysqlVariable } from './variables.js';

const READ_ONLY_VARIABLES = ['read_only', 'super_read_only', 'innodb_read_only'];
/** The values of a flag that is off. Undefined means that the server does not have the variable. */
const OFF_VALUES = ['OFF', '0', undefined];

/** If a test row was written although the server at `mysql.url` is read-only, that server is only a replica. */
const hasAcceptedWrites = (responses: Responses): boolean =>
  [...responses.all()].some(
    ({ question, outcome }) =>
      outcome.kind === 'answered' && question.kind === 'bracket' && question.setup.some(({ account }) => account === 'write'),
  );

/** Returns a failure if MySQL denies writes to the nodes' account. Returns undefined if it does not, or if that is unknown. */
function* judgeNodesWritePrivilege(ctx: CheckContext): Judging<TestResult<DatabaseStateKind> | undefined> {
  if (ctx.cluster.mysql?.nodesAccount === undefined) return undefined;
  const { question, outcome } = yield* observe(nodesWriteRequest);
  if (outcome.kind !== 'unanswered' || outcome.class !== 'store-denied') return undefined;
  const { message, setting = '' } = outcome;
  return fail('nodes-cannot-write', `MySQL denies writes to the nodes' account: ${message}`, [question.key], { message, setting });
}

/** A demoted primary looks healthy to a client that only reads. */
export function* judgeWritable(ctx: CheckContext): Judging<TestResult<DatabaseStateKind>> {
  const usageBefore = yield* countUsageBeforeChats(ctx);
  const settings = yield* observe(settingsRequest);
  const privilegeFailure = yield* judgeNodesWritePrivilege(ctx);
  // Waits for the other checks, because some of them write to the database.
  const responses = yield* afterAll();
  const [refusal] = mysqlRequestsFailedWith(responses, 'store-read-only');
  if (refusal !== undefined) {
    const { message, setting = '' } = refusal.outcome;
    return fail('read-only', `MySQL rejects writes through ${setting}: ${message}`, [refusal.evidence], { message, setting });
  }
  const noResponse = withoutResponse(settings.question, settings.outcome);
  if (noResponse !== undefined) return noResponse;
  const isReadOnly = READ_ONLY_VARIABLES.some((name) => !OFF_VALUES.includes(mysqlVariable(settings, name)));
  const evidence = [settings.question.key];
  if (privilegeFailure !== undefined) return privilegeFailure;
  const tableFailure = yield* judgeTables(ctx, responses);
  if (tableFailure !== undefined) return tableFailure;
  // Usage rows are not counted on a replica, because a replica shows them late.
  // They are not counted under a lock either. The `locks` test case reports the lock.
  const isCountable = usageBefore !== undefined && !isReadOnly && mysqlRequestsFailedWith(responses, 'store-locked').length === 0;
  let usageFailure: TestResult<DatabaseStateKind> | undefined;
  if (isCountable) usageFailure = yield* judgeUsage(ctx, usageBefore, responses);
  // A replica need not be read-only.
  const lag = usageFailure && (yield* possibleLag(ctx, 'usage rows'));
  if (lag !== undefined && (yield* findLoggingNode(ctx)) === undefined) usageFailure = undefined;
  if (!isReadOnly) return usageFailure ?? pass('MySQL takes writes', evidence);
  if (hasAcceptedWrites(responses)) return pass('mysql.url is a read-only replica of the server that takes writes', evidence);
  const reason = 'the server of mysql.url is read-only: a replica, or nodes cannot write either';
  // Only writing a canary row could decide between these 2 cases.
  const missingSetting = settingMissingForCanary(ctx);
  const lacksOnlyPermission = missingSetting === undefined && !isEffectAllowed(ctx, 'mutates');
  const skipped = lacksOnlyPermission ? mutatesNotAllowed(reason) : skippedForMissingSetting(missingSetting ?? 'writeUrl', reason);
  return withData<DatabaseStateKind>(skipped, { readOnly: true });
}
