import { afterAll, beforeAll } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { badInputs } from './bad-inputs.journey.js';
import { dialog } from './dialog.journey.js';
import { initFiles } from './init-files.journey.js';
import { ownProject } from './own-project.journey.js';
import { reading } from './reading.journey.js';
import { installTarball, type Project } from './support/project.js';

// All journeys run from this file, so that the tarball is packed and installed once and they share one lab.
let project: Project | undefined;
let lab: Lab | undefined;

beforeAll(async () => {
  project = await installTarball();
  lab = await startLab({ nodes: 3, engine: 'native' });
});

afterAll(async () => {
  await lab?.stop();
  await project?.[Symbol.asyncDispose]();
});

const get = () => {
  if (project === undefined || lab === undefined) throw new Error('the suite has not started');
  return { project, lab };
};

initFiles(get);
dialog(get);
badInputs(get);
ownProject(get);
reading(get);
