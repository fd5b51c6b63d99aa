import { describe, expect, it } from 'vitest';
import { informativeRequests } from './next-requests.js';
import type { LevelExposure, Observation } from './observation.js';

type Factor = 'node' | 'user';
const options = { factors: ['node', 'user'] as const };

const met = (node: string, user: string): readonly LevelExposure<Factor>[] => [
  { factor: 'node', level: node },
  { factor: 'user', level: user },
];
const candidates = ['north', 'south', 'east'].flatMap((node) => ['ada', 'ben', 'eve'].map((user) => ({ met: met(node, user) })));
const nameOf = (at: number): string => candidates[at]?.met.map(({ level }) => level).join(' ') ?? '';

/** Observes each request twice, with the given number of failures. */
const observed = (failures: Readonly<Record<string, number>>): readonly Observation<Factor>[] =>
  Object.entries(failures).map(([name, failed]) => {
    const [node = '', user = ''] = name.split(' ');
    return { met: met(node, user), failed, of: 2 };
  });

describe('the most informative next requests', () => {
  it('are empty if nothing failed', () => {
    expect(informativeRequests(observed({ 'north ada': 0, 'south ben': 0 }), candidates, options)).toEqual([]);
  });

  it('separate two suspects that always failed together', () => {
    const observations = observed({ 'north ada': 2, 'south ben': 0, 'east eve': 0, 'south eve': 0, 'east ben': 0 });
    const best = informativeRequests(observations, candidates, options).slice(0, 4).map(nameOf);
    expect(best.toSorted()).toEqual(['east ada', 'north ben', 'north eve', 'south ada']);
  });

  it('have an uncertain outcome, and exclude those that every explanation expects to pass', () => {
    const observations = observed({ 'north ada': 1, 'north ben': 0, 'south ada': 0, 'south ben': 0, 'east ada': 0, 'east ben': 0 });
    const ranked = informativeRequests(observations, candidates, options).map(nameOf);
    expect(ranked[0]).toBe('north ada');
    expect(ranked.indexOf('south ben')).toBeGreaterThan(ranked.indexOf('south ada'));
  });
});
