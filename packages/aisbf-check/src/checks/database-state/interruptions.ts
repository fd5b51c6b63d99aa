import { sum } from 'es-toolkit';
import type { Observation } from '../../model/observation.js';
import type { TestResult } from '../../model/test-result.js';
import type { Responses } from '../core/judging.js';
import { fail } from '../core/results.js';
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

/** If more errors than this all come from one node, that node is the suspect rather than MySQL. */
const MAX_ERRORS_ON_ONE_NODE = 3;

/**
 * Compares MySQL's status at the start and end of the run. Returns a failure if it restarted, or if it aborted work while nodes returned
 * errors. A watchdog that makes no request fail is not reported.
 */
export function judgeInterruptions(first: Observation, last: Observation, responses: Responses): TestResult<DatabaseStateKind> | undefined {
  const evidence = [last.question.key, first.question.key];
  const uptime = numericMysqlVariable(last, 'uptime');
  // Uptime is in whole seconds, so 1 is added for rounding.
  if (uptime !== undefined && 1000 * (uptime + 1) < last.atMs - first.atMs - first.durationMs)
    return fail('restarted', `at the end of the run MySQL had been up for ${uptime} s`, evidence);
  const errors = internalErrorsIn(responses);
  const nodes = new Set(errors.flatMap(({ request }) => request.factors.node ?? []));
  if (errors.length === 0 || (nodes.size < 2 && errors.length > MAX_ERRORS_ON_ONE_NODE)) return undefined;
  for (const { code, names, what } of COUNTERS) {
    const increases = names.map(
      (name) => (numericMysqlVariable(last, name) ?? 0) - (numericMysqlVariable(first, name) ?? Number.POSITIVE_INFINITY),
    );
    const rise = sum(increases.filter((increase) => increase > 0));
    if (rise >= Math.max(2, errors.length))
      return fail(
        code,
        `MySQL counted ${rise} ${what} during the run, and nodes failed ${errors.length} of its requests with HTTP 500`,
        evidence,
      );
  }
  return undefined;
}
