import { expect, it } from 'vitest';
import type { Suspect } from '../../model/finding.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { describeAlternatives } from './alternatives-text.js';

const nodes = (...ids: readonly string[]): readonly Suspect[] => ids.map(nodeSuspect);
const format = (suspects: readonly Suspect[]): string => suspects.map(({ factor, level }) => `${factor} ${level}`).join(' and ');

it('replaces several node groups with the nodes that they share', () => {
  expect(describeAlternatives([nodes('n1', 'n2'), nodes('n1', 'n3')], format)).toBe('a group of nodes that includes n1');
});

it('names no node if the groups share none, and keeps the other alternatives in order', () => {
  const alternatives = [nodes('n4'), nodes('n1', 'n2'), [providerSuspect('alpha')], nodes('n3', 'n4')];
  expect(describeAlternatives(alternatives, format)).toBe('node n4, or a group of nodes, or provider alpha');
});

it('spells out a single node group, and a node with another component', () => {
  const alternatives = [nodes('n1', 'n2'), [nodeSuspect('n1'), providerSuspect('alpha')]];
  expect(describeAlternatives(alternatives, format)).toBe('node n1 and node n2, or node n1 and provider alpha');
});
