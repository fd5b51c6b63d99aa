import type { Responded } from '../../contracts/exchange.js';
import { count, map, numberIn } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { evenWaitMs } from '../facts/balancer-errors.js';

const upperBound = (chance: number): string => (chance < 0.0001 ? 'less than 0.01 %' : `at most ${(chance * 100).toFixed(2)} %`);

/** States how the failed reads through the balancer compare with those of the nodes, and in which order they came. */
export function comparisonOf(reads: JudgedCase): readonly string[] {
  const [failures, total] = [count(reads, 'failed'), count(reads, 'of')];
  // The comparison is made with reads, so chats may fail even if it finds nothing.
  if (failures === 0) return [`reads pass through the balancer: ${total} of ${total}`];
  const direct = map(reads, 'direct');
  const period = map(reads, 'period');
  const lines: string[] = [];
  if (numberIn(direct, 'of') > 0)
    lines.push(
      `${failures} of ${total} requests failed through the balancer, ${numberIn(direct, 'failed')} of ${numberIn(direct, 'of')} directly`,
    );
  if (numberIn(period, 'every') > 0)
    lines.push(
      `of ${numberIn(period, 'of')} requests in sequence, 1 in every ${numberIn(period, 'every')} failed, starting with number ${numberIn(period, 'first')}: chance explains that in ${upperBound(numberIn(period, 'chance'))} of runs`,
    );
  return lines;
}

/** States the constant delay before the errors of a balancer that has no upstream. The list is empty if there is no such delay. */
export function evenWaitFacts(errors: readonly Responded[]): readonly string[] {
  const waitMs = evenWaitMs(errors);
  return waitMs === undefined ? [] : [`these errors came after an even wait of about ${waitMs} ms, not at once`];
}
