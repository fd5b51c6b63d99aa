import { expect, test } from 'vitest';
import { aFinding } from '../../../aisbf-check/testing/report/a-view.js';
import { nodeWorkerOnSqlite } from '../faults/node-worker-on-sqlite.js';
import { labSpec } from '../spec/lab-spec.js';
import { narrowLabSpec } from '../spec/narrow.js';
import { listCandidateFaults } from './candidates.js';

test('finds candidates for any identities and routes, but none that need a missing component', () => {
  const finding = aFinding({ id: 'database-unreachable', layer: 'database', culprits: [{ factor: 'store', level: 'mysql' }] });
  const wanted = { findings: [finding], suspects: [finding.culprits], failures: [] };
  const all = labSpec({ nodes: 2 });
  for (const { id: route, identities } of all.routes) {
    for (const identity of identities) {
      const spec = narrowLabSpec(all, { identities: [identity], routes: [route] });
      const found = listCandidateFaults(wanted, spec, { engine: 'native', nodeKind: 'fake' });
      expect(found.filter(({ fault }) => !fault.isPossible(spec))).toEqual([]);
      expect(found.map(({ fault }) => fault.id)).toContain('mysql-down');
    }
  }
});

test('ranks faults with the same suspects and a similar expected finding first if no fault is known for a finding', () => {
  const finding = aFinding({
    id: 'never-seen-before',
    symptom: 'change-not-visible',
    layer: 'database',
    culprits: [{ factor: 'node', level: 'aisbf-2' }],
  });
  const wanted = { findings: [finding], suspects: [finding.culprits], failures: [] };
  const found = listCandidateFaults(wanted, labSpec({ nodes: 3 }), { engine: 'native', nodeKind: 'fake' });
  const at = found.findIndex(({ fault, target }) => fault.id === nodeWorkerOnSqlite.id && target === 'aisbf-2');
  expect(found.slice(0, at + 1).map(({ target }) => target)).toEqual(Array.from({ length: at + 1 }, () => 'aisbf-2'));
  expect(at).toBeLessThan(12);
});
