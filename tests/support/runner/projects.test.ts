import { expect, test } from 'vitest';
import { chooseProjects } from '../../../scripts/projects.mjs';

const able = { docker: async () => true, released: async () => true };
const names = (projects: readonly { readonly name: string; readonly run: boolean }[]) =>
  projects.filter(({ run }) => run).map(({ name }) => name);

test('what needs more than its wish runs only where it is named', async () => {
  expect(names(await chooseProjects([], able))).toEqual(['unit', 'labs']);
  expect(names(await chooseProjects(['released', 'pairs'], able))).toEqual(['unit', 'labs', 'released', 'pairs']);
});

test('what this machine cannot run says why, and is a fault where it was named', async () => {
  const without = { ...able, docker: async () => 'no Docker engine responds' };
  expect((await chooseProjects([], without)).find(({ name }) => name === 'containers')).toMatchObject({
    run: false,
    fault: false,
    why: '10 minutes; npm test -- --with containers runs it',
  });
  expect((await chooseProjects(['containers'], without)).find(({ name }) => name === 'containers')).toMatchObject({
    run: false,
    fault: true,
    why: 'no Docker engine responds',
  });
});

test('an unknown name is refused, with the names that there are', async () => {
  await expect(chooseProjects(['real'], able)).rejects.toThrow(/there is no real\. Please take some of: beds, containers, released/);
});
