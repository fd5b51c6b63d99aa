import { expect, test } from 'vitest';
import { runOf, specFailsOn } from '../../testing/stored/incidents.js';
import { stored } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import type { LabOrigin } from '../model/lab-origin.js';
import { assess } from './assess.js';
import { verifyCommandForLab } from './verify-lab-command.js';

function verifyCommand(name: string, lab: LabOrigin | undefined, isAnonymous = false): string | undefined {
  const { started, ...record } = stored(name);
  const cluster = { ...started.cluster, allow: ['spends', 'mutates', 'harm'] as const, ...(lab && { lab }) };
  return verifyCommandForLab(
    assess({ ...record, started: { ...started, cluster } }, allChecks, { now: new Date(started.at) }),
    'bug.ndjson',
    { isAnonymous },
  );
}

const labOf = (file: string): LabOrigin => ({ options: { cluster: [file], config: ['aisbf'] }, endsWithCommand: true });

test('a real cluster has no command of a lab', () => {
  expect(verifyCommand('node-on-sqlite@current', undefined)).toBeUndefined();
});

test("a lab of the user's cluster is verified on that cluster, with the permissions that its failed specs or checks need", () => {
  expect(verifyCommand('node-on-sqlite@current', labOf('staging.yaml'))).toMatch(
    /^aisbf-check gate (--spec 'route \w+' )+--allow spends --cluster staging.yaml$/,
  );
  expect(verifyCommand('ttl-too-long@current', labOf('aisbf-check.yaml'))).toBe('aisbf-check gate --check shared-cache --allow spends');
});

test('an anonymous command names no spec', () => {
  expect(verifyCommand('node-errors-with-readme', labOf('aisbf-check.yaml'))).toContain('--spec');
  expect(verifyCommand('node-errors-with-readme', labOf('aisbf-check.yaml'), true)).toMatch(
    /^aisbf-check gate --check [\w,-]+ --allow spends$/,
  );
});

test.each([false, true])('a finding that explains no test is verified by a whole gate (anonymous: %s)', (isAnonymous) => {
  const failed = runOf({ lab: labOf('aisbf-check.yaml'), checks: ['specs'], edits: [specFailsOn({ node: 'aisbf-1' })] });
  const run = { ...failed, causes: new Map() };
  expect(verifyCommandForLab(run, 'bug.ndjson', { isAnonymous })).toBe('aisbf-check gate');
});

test.each([
  [true, 'aisbf-check lab --nodes 3 -- replay bug.ndjson --other-cluster --allow harm'],
  [false, 'aisbf-check replay bug.ndjson'],
])('any other lab is verified in a lab without the fault (it has ended: %s)', (endsWithCommand, command) => {
  const options = { nodes: ['3'], fault: ['node-on-sqlite'] };
  expect(verifyCommand('node-on-sqlite@current', { options, endsWithCommand })).toMatch(new RegExp(`^${command}( --cluster \\S+)?$`));
});
