import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, observe, type Responses } from '../core/judging.js';
import { allowed } from '../core/nodes.js';
import { fail, mutatesNotAllowed, pass, undeclared, withData } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import { missingForCanary } from '../scenarios/canary-row.js';
import type { DatabaseStateKind } from './kind.js';
import { refusalsFor } from './refusals.js';
import { nodesWriteRequest, settingsRequest } from './requests.js';
import { judgeTables } from './tables.js';
import { judgeUsage, usageBefore } from './usage.js';
import { textIn } from './variables.js';

const READ_ONLY = ['read_only', 'super_read_only', 'innodb_read_only'];

/** Whether a row of ours was put in: then the reading account is on a replica of the server that takes writes. */
const tookWrites = (responses: Responses): boolean =>
  [...responses.all()].some(
    ({ question: request, outcome }) =>
      outcome.kind === 'answered' && request.kind === 'bracket' && request.setup.some(({ account }) => account === 'write'),
  );

/** What MySQL says if it denies the nodes' account the right to write; undefined: it does not, or nobody can tell. */
function* deniedToNodes(ctx: CheckContext): Judging<TestResult<DatabaseStateKind> | undefined> {
  if (ctx.cluster.mysql?.nodesAccount === undefined) return undefined;
  const { question: request, outcome } = yield* observe(nodesWriteRequest);
  if (outcome.kind !== 'unanswered' || outcome.class !== 'store-denied') return undefined;
  const { message, setting = '' } = outcome;
  return fail('nodes-cannot-write', `MySQL denies writes to the nodes' account: ${message}`, [request.key], { message, setting });
}

/** Whether the database takes writes: a primary that was demoted looks healthy to whoever only reads. */
export function* judgeWritable(ctx: CheckContext): Judging<TestResult<DatabaseStateKind>> {
  const usage = yield* usageBefore(ctx);
  const settings = yield* observe(settingsRequest);
  const denied = yield* deniedToNodes(ctx);
  const responses = yield* afterAll();
  const [refusal] = refusalsFor(responses, 'store-read-only');
  if (refusal !== undefined) {
    const { message, setting = '' } = refusal.outcome;
    return fail('read-only', `MySQL rejects writes through ${setting}: ${message}`, [refusal.evidence], { message, setting });
  }
  const without = withoutResponse(settings.question, settings.outcome);
  if (without !== undefined) return without;
  const isReadOnly = READ_ONLY.some((name) => !['OFF', '0', undefined].includes(textIn(settings, name)));
  const evidence = [settings.question.key];
  if (denied !== undefined) return denied;
  const unusable = yield* judgeTables(ctx, responses);
  if (unusable !== undefined) return unusable;
  // A replica shows usage rows late, and a lock has a result of its own.
  const isCountable = usage !== undefined && !isReadOnly && refusalsFor(responses, 'store-locked').length === 0;
  const lost = isCountable ? yield* judgeUsage(ctx, usage, responses) : undefined;
  if (!isReadOnly) return lost ?? pass('MySQL takes writes', evidence);
  if (tookWrites(responses)) return pass('mysql.url is a read-only replica of the server that takes writes', evidence);
  const reason = 'the server of mysql.url is read-only: a replica, or nodes cannot write either';
  const missing = missingForCanary(ctx);
  const couldWrite = missing === undefined && !allowed(ctx, 'mutates');
  return withData<DatabaseStateKind>(couldWrite ? mutatesNotAllowed(reason) : undeclared(missing ?? 'writeUrl', reason), {
    readOnly: true,
  });
}
