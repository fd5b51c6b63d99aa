import { describe, expect, it } from 'vitest';
import { LabUsageError } from '../support/errors.js';
import { labSpec } from '../topology/lab-spec.js';
import { randomizeNames } from '../topology/randomize-names.js';
import { findFault } from './find-fault.js';
import { allFaults, faultTargets } from './registry.js';

const spec = labSpec({ nodes: 3 });

describe('findFault', () => {
  it.each([
    ['node-down', 'aisbf-3'],
    ['token-scope-mcp', 'alice'],
    ['wrong-route-prefix', 'alice'],
    ['route-missing', 'chat-default'],
    ['provider-down', 'alpha'],
    ['shared-prefix', 'staging'],
    ['all-nodes-fell-back', ''],
  ])('%s has the default target %s', (id, target) => {
    expect(findFault(id, spec).target).toBe(target);
  });

  it('takes the target from after the first colon', () => {
    expect(findFault('node-down:aisbf-1', spec)).toMatchObject({ fault: { id: 'node-down' }, target: 'aisbf-1' });
  });

  it('rejects an unknown fault, suggests five names, and says where all are listed', () => {
    expect(() => findFault('node-dwon', spec)).toThrow(LabUsageError);
    expect(() => findFault('node-dwon', spec)).toThrow(
      /Did you mean node-down\? Also similar: ([\w-]+, ){3}[\w-]+\. Please choose one that aisbf-check explain faults lists\.$/,
    );
  });

  it.each([
    ['provider-hangs', 'outage-provider-hang'],
    ['hanging provider', 'outage-provider-hang'],
    ['providerHangs', 'outage-provider-hang'],
    ['provider-429', 'outage-provider-429'],
    ['slow-balancer', 'balancer-slow'],
    ['balancer-cut-stream', 'balancer-cuts-streams'],
    ['NODE_DOWN', 'node-down'],
    ['nodedown', 'node-down'],
  ])('%s leads to %s', (given, meant) => {
    expect(() => findFault(given, spec)).toThrow(`Did you mean ${meant}?`);
  });

  it.each(['banana', ''])('suggests nothing for "%s", which resembles no fault', (given) => {
    expect(() => findFault(given, spec)).toThrow('there is none of that name. Please choose one that aisbf-check explain faults lists.');
  });

  it('finds each fault if two letters of its id have changed places', () => {
    for (const { id } of allFaults) {
      const typo = id.replace(/(.)(?!\1)(.)(.?)$/, '$2$1$3');
      expect(() => findFault(typo, spec)).toThrow(`Did you mean ${id}?`);
    }
  });

  it('rejects an unknown target, suggests the closest and lists all', () => {
    expect(() => findFault('node-down:aisbf-9', spec)).toThrow(/Did you mean aisbf-\d\?.*aisbf-1, aisbf-2, aisbf-3/);
    expect(() => findFault('token-scope-mcp:ops', spec)).toThrow(/admin, alice, bob, probe/);
    expect(() => findFault('all-nodes-fell-back:aisbf-1', spec)).toThrow(/the fault has no such target/);
  });

  it('rejects a fault that needs more nodes than the lab has', () => {
    expect(() => findFault('balancer-misses-node', labSpec({ nodes: 1 }))).toThrow(/use more nodes/);
  });
});

describe('the catalogue', () => {
  it('has unique ids and no empty title', () => {
    const ids = allFaults.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    for (const { title } of allFaults) expect(title).toMatch(/\S/);
  });

  it('expects suspects under their random names if the lab uses random names', () => {
    const renamedSpec = randomizeNames(spec, 5);
    for (const fault of allFaults.filter(({ at }) => ['node', 'user', 'identity', 'route'].includes(at))) {
      for (const { place: target } of faultTargets(fault, renamedSpec)) {
        const levels = fault.expect(renamedSpec, target ?? '').culprits.map(({ level }) => level);
        expect(levels).not.toContain(target);
      }
    }
  });
});
