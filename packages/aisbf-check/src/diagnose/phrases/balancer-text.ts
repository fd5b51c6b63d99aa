import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { dataNumber, dataObject, numberAtKey } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { constantWaitMs } from '../facts/balancer-errors.js';

const upperBound = (chance: number): string => (chance < 0.0001 ? 'less than 0.01 %' : `at most ${(chance * 100).toFixed(2)} %`);

export function balancerVsDirectFacts(reads: JudgedCase): readonly string[] {
  const failures = dataNumber(reads, 'failed');
  const total = dataNumber(reads, 'of');
  if (failures === 0) return [];
  const lines: string[] = [];

  const direct = dataObject(reads, 'direct');
  const directTotal = numberAtKey(direct, 'of');
  if (directTotal > 0) {
    lines.push(`${failures} of ${total} requests failed through the balancer, ${numberAtKey(direct, 'failed')} of ${directTotal} directly`);
  }

  const period = dataObject(reads, 'period');
  const interval = numberAtKey(period, 'every');
  if (interval > 0) {
    const sequenceLength = numberAtKey(period, 'of');
    const firstFailure = numberAtKey(period, 'first');
    const chance = upperBound(numberAtKey(period, 'chance'));
    lines.push(
      `of ${sequenceLength} requests in sequence, 1 in every ${interval} failed, starting with number ${firstFailure}; that happens by chance in ${chance} of runs`,
    );
  }
  return lines;
}

export function constantDelayFacts(errors: readonly ExchangeWithResponse[]): readonly string[] {
  const waitMs = constantWaitMs(errors);
  return waitMs === undefined ? [] : [`these errors came after a consistent delay of about ${waitMs} ms`];
}
