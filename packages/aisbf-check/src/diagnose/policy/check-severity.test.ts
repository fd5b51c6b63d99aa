import { expect, test } from 'vitest';
import { rerun } from '../../../testing/stored/rerun.js';
import { nodeModels } from '../../checks/verify/node-models/check.js';
import type { Check } from '../../engine/check.js';
import { fail, pass } from '../../engine/results.js';
import type { Severity } from '../../model/test-case.js';
import { assessOnItsDay } from '../../run/assess.js';

const ownCheck = (severity: Severity, failsOn: RegExp): Check => ({
  ...nodeModels,
  id: 'own',
  severity,
  cells: ({ cluster }) => cluster.nodes.map(({ id }) => ({ check: 'own', node: id })),
  *judge({ node = '' }) {
    yield [];
    return failsOn.test(node) ? fail('unexpected-content', `${node} reveals its server`) : pass('no banner', []);
  },
});

test.each<[Severity, RegExp, number]>([
  ['warning', /./, 0],
  ['warning', /2/, 0],
  ['error', /./, 1],
])('a check with the severity %s that fails on %s ends the run with %i', (severity, failsOn, exitCode) => {
  const checks = [ownCheck(severity, failsOn)];
  const { document } = assessOnItsDay(rerun({ checks }).record, checks);
  expect(document).toMatchObject({ exitCode, findings: [{ severity }] });
});
