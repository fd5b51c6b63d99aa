import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { afterAll, type Judging, observe, observeAll } from '../core/judging.js';
import { fail, pass } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import { judgeInterruptions } from './interruptions.js';
import type { DatabaseStateKind } from './kind.js';
import { refusalsFor } from './refusals.js';
import { connectionsRequest, settingsRequest } from './requests.js';
import { numericMysqlVariable } from './variables.js';

/**
 * Tests whether MySQL hit its connection limit during the run: it refused one of this tool's accounts, or its own counter of refusals rose.
 * Nodes open connections all the time, so the limit makes their requests fail intermittently.
 */
export function* judgeConnections(): Judging<TestResult<DatabaseStateKind>> {
  const [first, settings] = yield* observeAll([connectionsRequest('first'), settingsRequest]);
  const responses = yield* afterAll();
  const [refusal] = refusalsFor(responses, 'store-connection-limit');
  const last = yield* observe(connectionsRequest('last'));
  const refusalCount = (status: Observation | undefined): number | undefined =>
    status && numericMysqlVariable(status, 'connection_errors_max_connections');
  const refused = Math.max(0, (refusalCount(last) ?? 0) - (refusalCount(first) ?? refusalCount(last) ?? 0));
  const maxConnections = settings && numericMysqlVariable(settings, 'max_connections');
  const openConnections = numericMysqlVariable(last, 'threads_connected');
  const data = {
    refused,
    ...omitUndefined({ maxConnections, openConnections }),
  };
  if (refusal !== undefined) {
    const { message, setting = '' } = refusal.outcome;
    return fail('connection-limit', `MySQL accepts no more connections by ${setting}: ${message}`, [refusal.evidence], {
      ...data,
      message,
      setting,
    });
  }
  const evidence = [last.question.key];
  if (refused > 0) return fail('connection-limit', `MySQL refused ${refused} connections during the run`, evidence, data);
  return (
    withoutResponse(last.question, last.outcome) ??
    (first && judgeInterruptions(first, last, responses)) ??
    pass('MySQL stayed below its connection limit', evidence, data)
  );
}
