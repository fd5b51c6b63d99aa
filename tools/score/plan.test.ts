import { describe, expect, it } from 'vitest';
import { labSpecForOptions } from '../../packages/lab/src/api/start-lab.js';
import { faultTargets, knownFaults } from '../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import { faultCases, healthyCases, type ScoreOptions } from './plan.js';

const options: ScoreOptions = {
  engine: 'native',
  nodeKind: 'fake',
  repair: false,
  faults: [],
  oneTarget: false,
  drawnSizes: false,
  healthy: 40,
  otherClients: 0,
  draws: 0,
  seed: 3,
  jobs: 1,
};
const spec = labSpec({ nodes: 3 });

describe('fault cases', () => {
  it('are sampled without repeats, and a sample of 0 is empty', () => {
    const sample = faultCases({ ...options, oneTarget: true, sample: 30 });
    expect(new Set(sample.map(({ id }) => id)).size).toBe(30);
    expect(faultCases({ ...options, oneTarget: true, sample: 30, seed: 4 })).not.toEqual(sample);
    expect(faultCases({ ...options, sample: 0 })).toEqual([]);
  });

  it('cover every fault of the engine and the default release at every target by default', () => {
    const native = knownFaults
      .filter(({ engine }) => engine === undefined || engine === 'native')
      .filter(({ id }) => id !== 'node-locked-provider');
    expect(faultCases(options).length).toBe(native.flatMap((fault) => faultTargets(fault, spec)).length);
  });

  it('include only supported faults on released nodes', () => {
    const ids = new Set(faultCases({ ...options, nodeKind: 'real' }).map(({ id }) => id));
    expect(ids.has('node-errors')).toBe(false);
    expect([...ids].every((id) => knownFaults.find((fault) => fault.id === id)?.released)).toBe(true);
  });

  it('cover every target of a requested fault unless one is named', () => {
    expect(faultCases({ ...options, faults: ['node-down', 'provider-down:beta'] })).toEqual([
      { id: 'node-down', place: 'aisbf-1' },
      { id: 'node-down', place: 'aisbf-2' },
      { id: 'node-down', place: 'aisbf-3' },
      { id: 'provider-down', place: 'beta' },
    ]);
  });

  it('have one random target per fault with oneTarget', () => {
    const some = faultCases({ ...options, oneTarget: true });
    expect(some.map(({ id }) => id)).toEqual([...new Set(faultCases(options).map(({ id }) => id))]);
    expect(faultCases({ ...options, oneTarget: true, seed: 4 })).not.toEqual(some);
  });

  it('get a random lab size and a target in that lab with drawnSizes', () => {
    const sized = faultCases({ ...options, drawnSizes: true });
    expect(sized.map(({ id }) => id)).toEqual([...new Set(faultCases(options).map(({ id }) => id))]);
    for (const { id, place: target, size } of sized) {
      const fault = knownFaults.find((one) => one.id === id);
      const targets = fault?.targets(labSpecForOptions({ ...size })) ?? [];
      expect(targets.length === 0 ? [''] : targets).toContain(target);
    }
    expect(new Set(sized.map(({ size }) => size?.nodes))).toEqual(new Set([2, 3, 4, 5, 6, 7]));
  });

  it('reject an unknown fault and suggest the closest id', () => {
    expect(() => faultCases({ ...options, faults: ['node-dwn'] })).toThrow(/Did you mean node-down\?/);
  });
});

describe('healthy labs', () => {
  const cases = healthyCases(options);

  it('cover all sizes and both contracts, and are all valid', () => {
    for (const one of cases) expect(labSpecForOptions(one.options).routes.map(({ id }) => id)).toEqual(one.options.routes);
    const sizes = (of: (one: (typeof cases)[number]['options']) => number) => new Set(cases.map((one) => of(one.options)));
    expect(sizes(({ nodes }) => nodes)).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]));
    expect(sizes(({ identities }) => identities.length)).toEqual(new Set([1, 2, 3, 4]));
    expect(Math.max(...sizes(({ routes }) => routes.length))).toBeGreaterThanOrEqual(6);
    expect(new Set(cases.map(({ options: { contract } }) => contract))).toEqual(new Set(['aisbf-0.99', 'playbook']));
  });

  it('are the same for the same seed and differ for another', () => {
    expect(healthyCases(options)).toEqual(cases);
    expect(healthyCases({ ...options, seed: 4 })).not.toEqual(cases);
  });

  it('use only the released contract on released nodes', () => {
    const contracts = healthyCases({ ...options, nodeKind: 'real' }).map((one) => one.options.contract);
    expect(new Set(contracts)).toEqual(new Set(['aisbf-0.99']));
  });
});
