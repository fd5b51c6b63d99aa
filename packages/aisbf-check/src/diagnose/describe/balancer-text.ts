import type { Responded } from '../../contracts/exchange.js';
import { count, map, numberIn } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { evenWaitMs } from '../facts/balancer-errors.js';

const percent = (chance: number): string => (chance < 0.0001 ? 'less than 0.01 %' : `${(chance * 100).toFixed(2)} %`);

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
      `every ${numberIn(period, 'every')}. request failed, from number ${numberIn(period, 'first')} on, of ${numberIn(period, 'of')} in sequence: chance explains that in at most ${percent(numberIn(period, 'chance'))} of runs`,
    );
  return lines;
}

/** States the even wait before the errors of a balancer that has no node. Empty if there is none. */
export function evenWaitFacts(errors: readonly Responded[]): readonly string[] {
  const waitMs = evenWaitMs(errors);
  return waitMs === undefined ? [] : [`these errors came after an even wait of about ${waitMs} ms, not at once`];
}
