import { difference } from 'es-toolkit';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { dataObject, numberAtKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { constantWaitMs, saysNoUpstream } from '../facts/balancer-errors.js';
import { healthOfNodes } from '../facts/provider-locks.js';
import { joinNamesShort } from './suspect-names.js';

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

/** One lock changes the text of `/health`, even if no route needs that provider. A balancer without a server may only return 502 or 503. */
export function degradedHealthFacts(view: RunView, errors: readonly ExchangeWithResponse[], failsAlways: boolean): readonly string[] {
  const mayHaveNoServer = errors.some(saysNoUpstream) || (failsAlways && errors.some(({ http }) => [502, 503].includes(http.status)));
  const { read, degraded } = healthOfNodes(view);
  if (!mayHaveNoServer || degraded.length === 0) return [];
  const others = difference(read, degraded);
  const ofOthers = others.length === 0 ? '' : `, and "ok" on ${joinNamesShort(others)}`;
  return [
    `/health says "degraded" on ${joinNamesShort(degraded)}${ofOthers}: a locked provider is enough for that, so a health check that expects "ok" ejects working nodes`,
  ];
}
