import { sum } from 'es-toolkit';
import type { Responses } from '../../../engine/judging.js';
import { fail } from '../../../engine/results.js';
import type { Observation } from '../../../model/observation.js';
import type { TestResult } from '../../../model/test-result.js';
import type { DatabaseStateKind } from './kind.js';
import { internalErrorsIn } from './tables.js';
import { numericMysqlVariable } from './variables.js';

/** The status counters in which MySQL and MariaDB count the work that they abort. */
const COUNTERS = [
  { code: 'connections-killed', names: ['com_kill'], what: 'KILL statements' },
  {
    code: 'statements-aborted',
    names: ['max_statement_time_exceeded', 'max_execution_time_exceeded'],
    what: 'statements over their time limit',
  },
] as const;

/** If all errors come from one node and exceed this number, the node is the suspect rather than MySQL. */
const MAX_ERRORS_ON_ONE_NODE = 3;
/** A single abort may be unrelated to the errors of the nodes. */
const MIN_ABORTS = 2;

/**
 * Compares MySQL's status at the start (`first`) and end (`last`) of the run. Returns a failure if MySQL restarted, or if it aborted work
 * while nodes returned errors. Aborts that made no request fail are not reported.
 */
export function judgeInterruptions(first: Observation, last: Observation, responses: Responses): TestResult<DatabaseStateKind> | undefined {
  const evidence = [last, first].map(({ question }) => question.key);
  const uptime = numericMysqlVariable(last, 'uptime');
  const msBetweenQueries = last.atMs - first.atMs - first.durationMs;
  // Uptime is in whole seconds, so 1 is added for rounding.
  if (uptime !== undefined && 1000 * (uptime + 1) < msBetweenQueries)
    return fail('restarted', `at the end of the run MySQL had been up for ${uptime} s`, evidence);
  const errors = internalErrorsIn(responses);
  const failingNodes = new Set(errors.flatMap(({ request }) => request.factors.node ?? []));
  const isOneNodeAtFault = failingNodes.size < 2 && errors.length > MAX_ERRORS_ON_ONE_NODE;
  if (errors.length === 0 || isOneNodeAtFault) return undefined;
  for (const { code, names, what } of COUNTERS) {
    const increases = names.map((name) => {
      const [before, after] = [numericMysqlVariable(first, name), numericMysqlVariable(last, name)];
      return before === undefined ? 0 : (after ?? 0) - before;
    });
    const abortCount = sum(increases.filter((increase) => increase > 0));
    // The aborts explain the errors only if there is at least one abort for each error.
    if (abortCount >= Math.max(MIN_ABORTS, errors.length))
      return fail(
        code,
        `MySQL counted ${abortCount} ${what} during the run, and nodes failed ${errors.length} of the run's requests with HTTP 500`,
        evidence,
      );
  }
  return undefined;
}
