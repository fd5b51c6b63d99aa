import { readFileSync } from 'node:fs';
import { partition } from 'es-toolkit';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { conditionsSchema, expectSchema, specSchema } from '../../packages/aisbf-check/src/specs/file/spec-schema.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { aWorkspace } from '../cli/command-line.js';
import { observedBriefly } from '../support/observed-briefly.js';

const pages = ['specs', 'recipes', 'compare-nodes'].map((name) => readFileSync(new URL(`../../docs/${name}.md`, import.meta.url), 'utf8'));
const blocks = [...pages.join('\n').matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, recipe = '']) => recipe);
const [clusterKeys, recipes] = partition(blocks, (block) => block.startsWith('# aisbf-check.yaml'));
const items = clusterKeys.flatMap((block) => parse(block).consistency);

test('the reference names every key', () => {
  const reference = readFileSync(new URL('../../docs/reference/spec-keys.md', import.meta.url), 'utf8');
  const keys = [specSchema, expectSchema, conditionsSchema].flatMap(({ shape }) => Object.keys(shape));
  expect(keys.filter((key) => !reference.includes(`\`${key}\``))).toEqual([]);
});

test('the examples of the guides pass on a healthy lab', async () => {
  const script = [
    { when: { contains: '"shipped"' }, text: 'It has shipped.' },
    { when: { contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: { id: 4711 } } },
    { when: { contains: 'return an order' }, text: 'Within 30 days.' },
    { when: { contains: 'as JSON' }, json: { status: 'shipped' } },
  ];
  await using lab = await startLab({ nodes: 2, engine: 'native', script });
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', `${observedBriefly(lab.clusterFile)}specs: [specs/]\nconsistency: ${JSON.stringify(items)}\n`);
  for (const [index, recipe] of recipes.entries()) await place.write(`specs/recipe-${index + 1}.yaml`, recipe);

  const { stdout, stderr, exitCode } = await place.runWith(
    lab.env,
    'diagnose',
    '--check',
    'specs',
    '--check',
    'consistency',
    '--allow',
    'spends,mutates',
    '--json',
  );
  expect(stdout, stderr).not.toBe('');
  const { specs = [] } = documentSchema.parse(JSON.parse(stdout));
  expect(specs.flatMap(({ tests }) => tests).filter(({ status }) => status !== 'pass')).toEqual([]);
  expect(new Set(specs.filter(({ tests }) => tests.length > 0).map(({ file }) => file)).size).toBe(13);
  expect(specs.filter(({ name }) => name.startsWith('consistency '))).toHaveLength(3);
  expect(exitCode).toBe(0);
});
