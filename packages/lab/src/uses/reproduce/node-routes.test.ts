import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { labFrom } from './lab-file.js';
import { describeNodeRoutes } from './node-routes.js';

const folder = new URL('../../../../../fixtures/released/64514955/written/streamed-spec', import.meta.url);
const { spec } = (await labFrom(fileURLToPath(folder))).shape ?? expect.unreachable();

const linesWith = (id: string, choices: readonly string[]) =>
  describeNodeRoutes({
    ...spec,
    nodeRoutes: [{ node: 'n1', autoselects: [...spec.autoselects, { id, selectionModel: 'north/big-a', choices, fallback: 'general' }] }],
  });

test("AISBF's empty autoselect is no route in which a node differs", () => {
  expect(describeNodeRoutes(spec)).toEqual([]);
});

describe('if the healthy lab has given that autoselect a rotation', () => {
  const filled = { id: 'autoselect', selectionModel: 'north/big-a', choices: ['smart'] };
  const empty = { ...filled, choices: [] };
  const linesIf = (nodes: readonly string[], autoselects: readonly (typeof filled)[]) =>
    describeNodeRoutes({ ...spec, autoselects: [filled], nodeRoutes: nodes.map((node) => ({ node, autoselects })) });

  test('no node differs if all have the empty one', () => {
    const allNodes = spec.nodes.map(({ id }) => id);
    expect(linesIf(allNodes, [empty])).toEqual([]);
  });

  test('a node differs if only that node has the empty one, or none', () => {
    expect(linesIf(['n1'], [empty])).toEqual(['n1 has autoselect autoselect with no rotation']);
    expect(linesIf(['n1'], [])).toEqual(['n1 lacks autoselect autoselect']);
  });
});

test.each([
  ['autoselect', ['smart'], 'n1 has autoselect autoselect with smart (fallback general)'],
  ['support', [], 'n1 has autoselect support with no rotation (fallback general)'],
])("a team's own autoselect %s with %j is one", (id, choices, line) => {
  expect(linesWith(id, choices)).toEqual([line]);
});
