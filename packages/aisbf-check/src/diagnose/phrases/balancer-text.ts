import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { dataObject, numberAtKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { constantWaitMs } from '../facts/balancer-errors.js';

const upperBound = (chance: number): string => (chance < 0.0001 ? 'less than 0.01 %' : `at most ${(chance * 100).toFixed(2)} %`);

export function periodFacts(reads: JudgedCase): readonly string[] {
  const [every, of, first, chance = 0] = ['every', 'of', 'first', 'chance'].map((key) => numberAtKey(dataObject(reads, 'period'), key));
  if (every === 0) return [];
  return [
    `of ${of} requests in sequence, 1 in every ${every} failed, starting with number ${first}; that happens by chance in ${upperBound(chance)} of runs`,
  ];
}

export function constantDelayFacts(view: RunView, errors: readonly ExchangeWithResponse[]): readonly string[] {
  const waitMs = constantWaitMs(view, errors);
  return waitMs === undefined ? [] : [`these errors came after a consistent delay of about ${waitMs} ms`];
}
