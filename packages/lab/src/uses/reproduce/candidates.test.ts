import { expect, test } from 'vitest';
import { aFinding } from '../../../../aisbf-check/testing/report/a-view.js';
import { findFault } from '../../faults/find-fault.js';
import { labSpec } from '../../topology/lab-spec.js';
import { narrowLabSpec } from '../../topology/narrow.js';
import { faultName, listCandidateFaults, possibleFaults } from './candidates.js';

test('finds candidates for any identities and routes, but none that need a missing component', () => {
  const finding = aFinding({ id: 'database-unreachable', layer: 'database', culprits: [{ factor: 'store', level: 'mysql' }] });
  const wanted = { finding, suspects: [finding.culprits], failures: [] };
  const all = labSpec({ nodes: 2 });
  for (const { id: route, identities } of all.routes) {
    for (const identity of identities) {
      const spec = narrowLabSpec(all, { identities: [identity], routes: [route] });
      const found = listCandidateFaults(wanted, spec, { engine: 'native', nodeKind: 'fake' }).flatMap(({ faults }) => faults);
      expect(found.filter(({ fault }) => !fault.isPossible(spec))).toEqual([]);
      expect(found.map(({ fault }) => fault.id)).toContain('mysql-down');
    }
  }
});

const suspectsOf = (factor: 'node' | 'provider', levels: readonly string[]) => levels.map((level) => ({ factor, level }));

function candidatesFor(nodes: readonly string[], check: string, code: string, id = 'never-seen-before', providers: string[] = []) {
  const finding = aFinding({ id, culprits: [...suspectsOf('node', nodes), ...suspectsOf('provider', providers)] });
  const symptoms = { finding, suspects: [finding.culprits], failures: [{ check, code }] };
  return listCandidateFaults(symptoms, labSpec({ nodes: 3 }), { engine: 'native', nodeKind: 'fake' }).map(({ faults }) =>
    faults.map(faultName),
  );
}

test('places a fault that is known for the failures at each suspect', () => {
  expect(candidatesFor(['aisbf-1', 'aisbf-2'], 'route-matrix', 'internal-error')).toContainEqual([
    'node-errors:aisbf-1',
    'node-errors:aisbf-2',
  ]);
});

test('lists no fault if none can give the failures', () => {
  expect(candidatesFor(['aisbf-2'], 'specs', 'unmet-expectation')).toEqual([]);
});

test('starts with the faults that give the finding, although their stored records have other codes', () => {
  const candidates = candidatesFor(['aisbf-1', 'aisbf-2'], 'shared-database', 'another-code', 'node-on-another-database');
  expect(candidates[0]).toEqual(['node-on-other-database-server:aisbf-1', 'node-on-other-database-server:aisbf-2']);
  expect(candidates).toContainEqual(['node-on-sqlite:aisbf-1', 'node-on-sqlite:aisbf-2']);
});

test('places a fault of a node and a provider at several nodes', () => {
  const [first] = candidatesFor(['aisbf-1', 'aisbf-3'], 'route-matrix', 'upstream-failed', 'node-cannot-reach-provider', ['beta']);
  expect(first).toEqual(['node-cannot-reach-provider:aisbf-1/beta', 'node-cannot-reach-provider:aisbf-3/beta']);
});

test('tries each provider if the finding names only the node', () => {
  const candidates = candidatesFor(['aisbf-2'], 'route-matrix', 'upstream-failed', 'node-cannot-reach-provider');
  expect(candidates).toEqual(expect.arrayContaining(['alpha', 'beta'].map((id) => [`node-cannot-reach-provider:aisbf-2/${id}`])));
});

test('offers no fault that the lab of a record would refuse', () => {
  const spec = { ...labSpec({ nodes: 2 }), rotations: [], autoselects: [] };
  const offered = possibleFaults(spec, { engine: 'native', nodeKind: 'fake' }).map(faultName);
  for (const name of offered) expect(() => findFault(name, spec)).not.toThrow();
  expect(offered).toEqual(expect.arrayContaining(['node-down:aisbf-1', 'route-missing:direct-alpha']));
  expect(offered.filter((name) => /lacks-rotation|other-weights|down-covered|missing:support/.test(name))).toEqual([]);
});
