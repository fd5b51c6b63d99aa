import { expect, test } from 'vitest';
import { chooseProjects } from '../../../scripts/projects.mjs';

const equipped = { docker: async () => true, released: async () => true, deployment: async () => true };
const withoutDocker = { ...equipped, docker: async () => 'no Docker engine responds' };
const names = (projects: readonly { readonly name: string; readonly run: boolean }[]) =>
  projects.filter(({ run }) => run).map(({ name }) => name);
const containersOf = async (request: Parameters<typeof chooseProjects>[0]) =>
  (await chooseProjects(request, withoutDocker)).find(({ name }) => name === 'containers');

test('runs the unit and lab tests, and other projects only if they are named', async () => {
  expect(names(await chooseProjects({}, equipped))).toEqual(['unit', 'labs']);
  expect(names(await chooseProjects({ named: ['released', 'pairs'] }, equipped))).toEqual(['unit', 'labs', 'released', 'pairs']);
});

test('--all runs every project except the pairs, which must be named', async () => {
  const all = ['unit', 'labs', 'faults', 'deploy', 'containers', 'released', 'released-containers'];
  expect(names(await chooseProjects({ all: true }, equipped))).toEqual(all);
  expect(names(await chooseProjects({ all: true, named: ['pairs'] }, equipped))).toEqual([...all, 'pairs']);
});

test('a project that was not requested is reported with the option that runs it', async () => {
  expect(await containersOf({})).toMatchObject({ run: false, fault: false, why: 'npm test -- --with containers runs it' });
});

test.each([
  { request: { named: ['containers'] }, fault: true },
  { request: { all: true, isCi: true }, fault: true },
  { request: { all: true }, fault: false },
])('a project that cannot run is reported with the reason; with $request it is a failure: $fault', async ({ request, fault }) => {
  expect(await containersOf(request)).toMatchObject({ run: false, fault, why: 'no Docker engine responds' });
});

test('an unknown name is rejected with the valid names', async () => {
  await expect(chooseProjects({ named: ['real'] }, equipped)).rejects.toThrow(
    /there is no real\. Please take some of faults, deploy, containers, released/,
  );
});
