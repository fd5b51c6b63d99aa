import { parseConfiguration } from 'aisbf-check/runs';
import { expect, it } from 'vitest';
import { type FleetFile, fleetFileSchema } from './fleet-file-schema.js';

const FILES = ['eu/a.yaml', 'eu/b.yaml', 'us.yaml'];

const read = (text: string): FleetFile =>
  parseConfiguration(text, {
    ...{ path: 'fleet.yaml', name: 'fleet file', page: 'fleet', env: {}, readFile: () => '' },
    schema: (leaves) => fleetFileSchema(leaves, (pattern) => FILES.filter((file) => file.startsWith(pattern.replace('*', '')))),
  });

it('accepts files, patterns and names of clusters without a file', () => {
  const text = 'clusters:\n  - us.yaml\n  - { file: eu/*, labels: { zone: 1 } }\n  - { name: asia }\n';
  expect(read(text).clusters).toEqual([
    { file: ['us.yaml'], labels: {} },
    { file: ['eu/a.yaml', 'eu/b.yaml'], labels: { zone: '1' } },
    { name: 'asia', labels: {} },
  ]);
});

it.each([
  ['clusters:\n  - { file: us.yaml, label: {} }\n', 'fleet.yaml:2:22 clusters[0].label: unknown key (did you mean labels?)'],
  ['clusters:\n  - us.yaml\n  - asia/*.yaml\n', 'fleet.yaml:3:5 clusters[1]: there is no such file'],
  [
    'clusters:\n  - { file: eu/*, name: eu }\n',
    'fleet.yaml:2:25 clusters[0].name: name needs a single file, but this pattern matches several',
  ],
  ['clusters:\n  - { labels: {} }\n', 'fleet.yaml:2:5 clusters[0]: add file, or name if its records come from elsewhere'],
  ['clusters: [us.yaml]\nnotify: { slack: https://hooks.example }\n', 'fleet.yaml:2:18 notify.slack: never put a token in this file'],
  ['name: shops\n', 'fleet.yaml:1:1 clusters is missing'],
])('says what is wrong, and where: %j', (text, message) => {
  expect(() => read(text)).toThrow(message);
});
