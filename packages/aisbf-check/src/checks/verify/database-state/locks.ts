import { afterAll, type Judging, observe, observeAll } from '../../../engine/judging.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { tablesIn } from '../../../engine/probes/sql.js';
import { fail, pass } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { ProbeRequest, SqlRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { DatabaseStateKind } from './kind.js';
import { mysqlRequestsFailedWith } from './refusals.js';
import { tableRequest, tokenLookupRequest } from './requests.js';

const onNewConnection = (statement: SqlRequest): SqlRequest => ({ ...statement, key: `${statement.key} again`, fresh: true });

/** Repeats a blocked statement at the end of the run and returns whether it succeeds now. A backup, for example, holds its lock briefly. */
function* isReleased(request: ProbeRequest): Judging<boolean> {
  const isWrite = request.kind === 'bracket' && request.setup.length > 0;
  if (request.kind !== 'sql' && !isWrite) return false;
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
 * does not name the locked table.
 */
export function* judgeLocks(): Judging<TestResult<DatabaseStateKind>> {
  // This query reads the tables in which nodes look up tokens. A lock on them is then noticed even if no other check reads them.
  const lookup = yield* observe(tokenLookupRequest);
  const responsesOfAllChecks = yield* afterAll();
  const blocked = mysqlRequestsFailedWith(responsesOfAllChecks, 'store-locked');
  const [firstBlocked] = blocked;
  if (firstBlocked === undefined)
    return withoutResponse(lookup.question, lookup.outcome) ?? pass('no statement waited for a lock', [lookup.question.key]);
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
  const toRetry = blocked.find(({ statements }) => statements.length > 0) ?? firstBlocked;
  if (yield* isReleased(toRetry.request))
    return fail(
      'lock-released',
      `a statement on ${tables.join(', ')} waited for a lock, and succeeded at the end of the run`,
      [firstBlocked.evidence],
      { message: firstBlocked.outcome.message, tables, blocksReads },
    );
  const reason = `${tables.join(', ')}: ${blocksReads ? 'reads and writes wait' : 'writes wait'} for a lock that another session holds`;
  return fail('table-locked', reason, [firstBlocked.evidence], { message: firstBlocked.outcome.message, tables, blocksReads });
}
