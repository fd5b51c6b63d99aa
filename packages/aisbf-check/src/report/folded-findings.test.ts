import { expect, test } from 'vitest';
import { aFinding, viewOf } from '../../testing/report/a-view.js';
import type { Finding } from '../model/finding.js';
import { foldFindings } from './folded-findings.js';

const waived = { reason: 'known', expires: '2030-01-01' };

test.each<[string, string, Partial<Finding>, readonly number[]]>([
  ['spec-fails', 'only their spec', { title: 'Spec "b" fails', culprits: [{ factor: 'spec', level: 'b' }] }, [1]],
  ['spec-fails', 'their advice', { firstCheck: 'Ask provider beta.' }, [0, 0]],
  ['spec-fails', 'their severity', { severity: 'warning' }, [0, 0]],
  ['spec-fails', 'a waiver', { waived }, [0, 0]],
  ['spec-fails-on-component', 'nothing', {}, [1]],
  ['spec-fails-on-component', 'their title', { title: 'Spec "b" fails on n2' }, [0, 0]],
  ['spec-fails-on-component', 'their node', { culprits: [{ factor: 'node', level: 'n3' }] }, [0, 0]],
])('folding two findings %s that differ in %s', (id, _, difference, foldedCounts) => {
  const folded = foldFindings([aFinding({ id }), aFinding({ id, ...difference })], viewOf([]));
  expect(folded.map(({ foldedCount }) => foldedCount)).toEqual(foldedCounts);
});
