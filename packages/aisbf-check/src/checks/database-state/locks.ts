import type { ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { afterAll, type Judging, observe, observeAll } from '../core/judging.js';
import { fail, pass } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import { bracketRequest } from '../probes/bracket.js';
import { tablesIn } from '../probes/sql.js';
import type { DatabaseStateKind } from './kind.js';
import { refusalsFor } from './refusals.js';
import { lookUpRequest, tableRequest } from './requests.js';

const onNewConnection = (statement: SqlRequest): SqlRequest => ({ ...statement, key: `${statement.key} again`, fresh: true });

/** Repeats a blocked statement at the end of the run and returns whether it succeeds now. A backup, for example, holds its lock briefly. */
function* isReleased(request: ProbeRequest): Judging<boolean> {
  if (request.kind !== 'sql' && (request.kind !== 'bracket' || request.setup.length === 0)) return false;
  const retry =
    request.kind === 'sql'
      ? onNewConnection(request)
      : bracketRequest({
          title: 'the write that waited, again',
          effect: 'mutates',
          setup: request.setup.map(onNewConnection),
          stimuli: [],
          teardown: request.teardown,
        });
  return (yield* observe(retry)).outcome.kind === 'answered';
}

/**
 * Reports the tables on which any statement of the run waited for a lock. Each table is then read separately, because the error of a join
 * does not say which one is locked.
 */
export function* judgeLocks(): Judging<TestResult<DatabaseStateKind>> {
  const lookUp = yield* observe(lookUpRequest);
  const blocked = refusalsFor(yield* afterAll(), 'store-locked');
  const [first] = blocked;
  if (first === undefined)
    return withoutResponse(lookUp.question, lookUp.outcome) ?? pass('no statement waited for a lock', [lookUp.question.key]);
  const candidateTables = [...new Set(blocked.flatMap(({ statements }) => statements.flatMap(({ sql }) => tablesIn(sql))))];
  const reads = yield* observeAll(candidateTables.map(tableRequest));
  const isLocked = (index: number): boolean => {
    const outcome = reads[index]?.outcome;
    return outcome?.kind === 'unanswered' && outcome.class === 'store-locked';
  };
  const unreadableTables = candidateTables.filter((_, index) => isLocked(index));
  const blocksReads = unreadableTables.length > 0;
  // Row locks block only writers. The first table in such a statement is the one that it changes.
  const writtenTables = blocked.flatMap(({ statements }) => statements.flatMap(({ sql }) => tablesIn(sql).slice(0, 1)));
  const tables = blocksReads ? unreadableTables : [...new Set(writtenTables)];
  if (yield* isReleased((blocked.find(({ statements }) => statements.length > 0) ?? first).request))
    return fail(
      'lock-released',
      `a statement on ${tables.join(', ')} waited for a lock, and succeeded at the end of the run`,
      [first.evidence],
      { message: first.outcome.message, tables, blocksReads },
    );
  const reason = `${tables.join(', ')}: ${blocksReads ? 'reads and writes wait' : 'writes wait'} for a lock that another session holds`;
  return fail('table-locked', reason, [first.evidence], { message: first.outcome.message, tables, blocksReads });
}
