import { expect, it } from 'vitest';
import { differenceTitle } from './difference-title.js';
import type { ValueDifference } from './value-differences.js';

const difference = (item: string, path: string, own?: string, other?: string): ValueDifference => ({
  item,
  path,
  sides: [
    { nodes: ['n2'], value: own },
    { nodes: ['n1', 'n3'], value: other },
  ],
});

const member = { provider: 'spare', model: 'gpt' };
const weight = { ...difference('rotations', 'agent', '50', '5'), member };
const endpoint = difference('providers', 'eu.main.endpoint', '"http://a"', '"http://b"');

it.each([
  ['n2 gives spare weight 50 in rotation agent; n1 and n3 give it 5', [weight]],
  ['n2 gives spare weight 50; n1 and n3 give it 5', [{ ...weight, path: 'a-rotation-with-a-long-name' }]],
  ['n2 does not list spare/gpt in rotation agent; n1 and n3 do', [{ ...difference('rotations', 'agent', undefined, '5'), member }]],
  ['n2 lists provider extra; n1 and n3 do not', [difference('providers', 'extra', '{}')]],
  ['n2 lists a different endpoint for provider eu.main', [endpoint]],
  ['n2 runs 0.99.84; n1 and n3 run 0.99.87', [difference('version', '', '"0.99.84"', '"0.99.87"')]],
  ['n2 reports different rotations than n1 and n3', [weight, { ...weight, path: 'bot' }]],
  ['n2 reports a different value for "limits" than n1 and n3', [difference('limits', '', '1', '2')]],
])('%s', (title, differences) => {
  expect(differenceTitle(differences, ['n2'])).toBe(title);
});

it('begins with the suspects, even if they are the majority', () => {
  expect(differenceTitle([weight], ['n1', 'n3'])).toBe('n1 and n3 give spare weight 5 in rotation agent; n2 gives it 50');
});

it('gives no title that would hide a second item or suspect', () => {
  expect(differenceTitle([weight, endpoint], ['n2'])).toBeUndefined();
  expect(differenceTitle([weight], ['n2', 'n4'])).toBeUndefined();
});
