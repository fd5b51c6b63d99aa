import { afterAll, type Judging, observe, observeAll } from '../../../engine/judging.js';
import { fail, pass } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import { judgeInterruptions } from './interruptions.js';
import type { DatabaseStateKind } from './kind.js';
import { mysqlRequestsFailedWith } from './refusals.js';
import { connectionsRequest, settingsRequest } from './requests.js';
import { numericMysqlVariable } from './variables.js';

/**
 * Tests whether MySQL hit its connection limit during the run. Either MySQL refused a connection of this tool, or its counter of refused
 * connections rose. Nodes open connections all the time, so the limit makes their requests fail intermittently.
 */
export function* judgeConnections(): Judging<TestResult<DatabaseStateKind>> {
  const [firstStatus, settings] = yield* observeAll([connectionsRequest('first'), settingsRequest]);
  // The 2 status queries must enclose the run.
  const responses = yield* afterAll();
  const [refusedRequest] = mysqlRequestsFailedWith(responses, 'store-connection-limit');
  const lastStatus = yield* observe(connectionsRequest('last'));
  const refusalCount = (status: Observation | undefined): number | undefined =>
    status && numericMysqlVariable(status, 'connection_errors_max_connections');
  const refusalsAtEnd = refusalCount(lastStatus) ?? 0;
  const refusalsAtStart = refusalCount(firstStatus) ?? refusalsAtEnd;
  const refused = Math.max(0, refusalsAtEnd - refusalsAtStart);
  const maxConnections = settings && numericMysqlVariable(settings, 'max_connections');
  const openConnections = numericMysqlVariable(lastStatus, 'threads_connected');
  const data = {
    refused,
    ...omitUndefined({ maxConnections, openConnections }),
  };
  if (refusedRequest !== undefined) {
    const { message, setting = '' } = refusedRequest.outcome;
    return fail('connection-limit', `MySQL has reached its connection limit for ${setting}: ${message}`, [refusedRequest.evidence], {
      ...data,
      message,
      setting,
    });
  }
  const { question, outcome } = lastStatus;
  const evidence = [question.key];
  if (refused > 0)
    return fail(
      'connection-limit',
      `MySQL refused ${refused} ${refused === 1 ? 'connection' : 'connections'} during the run`,
      evidence,
      data,
    );
  const noResponse = withoutResponse(question, outcome);
  if (noResponse !== undefined) return noResponse;
  // The same status queries also show restarts and aborted statements.
  const interruption = firstStatus && judgeInterruptions(firstStatus, lastStatus, responses);
  return interruption ?? pass('MySQL stayed below its connection limit', evidence, data);
}
