import { expect, it } from 'vitest';
import { sharedTitle } from './shared-title.js';

const on = (title: string, ...nodes: string[]) => ({ title, nodes });

it.each([
  ['n3 does not respond', [on('n3 does not respond', 'n3'), on('n3 does not respond', 'n3')]],
  ['A node does not respond', [on('n1 and n2 do not respond', 'n1', 'n2'), on('west does not respond', 'west')]],
  ['Failures correlate with a node', [on('Failures correlate with node n1', 'n1'), on('Failures correlate with node e', 'e')]],
  ['A node lags by … s', [on('n1 lags by 5 s', 'n1'), on('n2 lags by 9 s', 'n2')]],
])('gives the title "%s"', (title, titles) => expect(sharedTitle(titles)).toBe(title));
