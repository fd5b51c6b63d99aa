import { expect, it } from 'vitest';
import { ledgersOf } from '../../../testing/runner/ledgers.js';
import { get, node } from '../../../testing/runner/requests.js';
import { knownFailure } from './unreachable-targets.js';

const reading = get(node('n2'), '/more');

it.each([
  ['that never responded, after 4 time-outs', false, 'headers-timeout', 4, 'GET', true],
  ['that never responded, after 3 time-outs', false, 'headers-timeout', 3, 'GET', false],
  ['that refuses connections', false, 'refused', 20, 'GET', false],
  ['that has responded, after 9 connection time-outs', true, 'connect-timeout', 9, 'GET', false],
  ['that has responded, after 12 time-outs', true, 'headers-timeout', 12, 'GET', true],
  ['whose time-outs may all be due to a store or provider', true, 'headers-timeout', 20, 'POST', false],
] as const)('decides whether to give up a node %s', (_, hasResponded, errorClass, times, method, isGivenUp) => {
  const { ledgers, send } = ledgersOf();
  if (hasResponded) send(reading, 1);
  for (let nth = 0; nth < times; nth++) send({ ...reading, method }, 1, { kind: 'unanswered', class: errorClass, message: '' });
  expect(knownFailure(ledgers, reading) !== undefined).toBe(isGivenUp);
  send(reading, 1);
  expect(knownFailure(ledgers, reading)).toBeUndefined();
});
