import { isEqual } from 'es-toolkit';
import type { Judging } from '../engine/judging.js';
import { skippedForMissingSetting } from '../engine/results.js';
import { alignWithRows } from '../engine/row-shape.js';
import { type SpecStep, selectionName } from '../model/spec.js';
import type { CallResult, Compared, SpecResult } from './call-result.js';
import { MET, mismatch } from './expect/mismatch.js';
import { quote } from './expect/values.js';
import { judgeCall } from './judge-call.js';
import { lackOfValue, valueIn } from './same-on-all-nodes.js';
import type { StepCall } from './step-call.js';

/** Compares a value of a response with the rows of a query. If the query gives none, its own result is returned. */
export function* compareWithRows(
  callResult: CallResult,
  call: StepCall,
  query: SpecStep,
  expression: string,
): Judging<Compared | SpecResult> {
  const { ctx, spec, id, variables } = call;
  const lack = lackOfValue(callResult, expression);
  if (lack !== undefined) return { evaluation: lack };
  if (ctx.cluster.mysql === undefined)
    return skippedForMissingSetting('mysql', `${spec.name} is compared with rows, and no MySQL is declared`);
  const { result, response } = yield* judgeCall({ ...call, step: query, options: { source: { spec, step: query, id, variables } } });
  if (result.status !== 'pass' || response?.kind !== 'sql') return result;
  const { value, rows } = alignWithRows(valueIn(callResult, expression), response.rows);
  const differences = {
    ...mismatch(`${selectionName(expression)} to be ${quote(rows)}, as in MySQL`, quote(value)),
    diff: { expected: rows, received: value },
  };
  return { evaluation: isEqual(value, rows) ? MET : differences, comparedWith: { rows: response.rows }, evidence: result.evidence };
}
