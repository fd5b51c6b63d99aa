import { expect, test } from 'vitest';
import type { LabOrigin } from './lab-origin.js';
import { permissionsOfRun, toolCommand } from './tool-command.js';

const ALL = ['spends', 'mutates', 'harm'] as const;
const ended = (options: LabOrigin['options']) => ({ lab: { options, endsWithCommand: true } });

test.each<[string, Parameters<typeof permissionsOfRun>[0], string]>([
  ['a real cluster', { allow: ALL }, 'gate --allow spends,mutates,harm'],
  ['a real cluster with another file', { file: 'staging.yaml', allow: ['spends'] }, 'gate --allow spends --cluster staging.yaml'],
  ['an export', { allow: ALL, nodes: [{ url: 'http://x1.invalid' }, { url: 'https://x2.invalid/x3' }] }, 'gate --allow spends,mutates'],
  [
    'a cluster whose name resembles that of an export',
    { allow: ['harm'], nodes: [{ url: 'http://a.invalid.example' }] },
    'gate --allow harm',
  ],
  ['a real cluster that is only read', { allow: [] }, 'gate'],
  [
    "a lab of the user's files",
    { ...ended({ config: ['aisbf', 'n2=my files'], cluster: ['prod.yaml'], repair: [] }), file: '/tmp/lab/copy.yaml', allow: ALL },
    "lab --cluster prod.yaml --config aisbf --config 'n2=my files' --repair -- gate",
  ],
  ['the default lab', { ...ended({ fault: ['node-down'] }), allow: ['spends', 'mutates'] }, 'lab --fault node-down -- gate'],
  ['the default lab with harm', { ...ended({}), allow: ALL }, 'lab -- gate --allow harm'],
  ['a lab that stays up', { lab: { options: { cluster: ['prod.yaml'] } }, allow: ALL }, 'gate'],
  ['the default lab that stays up', { lab: { options: {} }, allow: ALL }, 'gate'],
  [
    'a lab with options that it cannot have had',
    { ...ended({ '': ['echo'], 'write-cluster': ['a.yaml'], repair: ['echo'], script: ['$HOME; a'] }), allow: [] },
    "lab --script '$HOME; a' --repair -- gate",
  ],
])('the command for %s', (_, cluster, command) => {
  expect(toolCommand(cluster, 'gate', ...permissionsOfRun(cluster))).toBe(`aisbf-check ${command}`);
});
