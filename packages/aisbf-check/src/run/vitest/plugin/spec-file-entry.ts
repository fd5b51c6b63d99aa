// This module runs in Vitest's workers, once for each spec file. It fetches the results from our plugin and defines Vitest tests for them.
// The module itself never probes the cluster.
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { beforeAll, describe, inject, test } from 'vitest';
import { defineCaseTest, defineFindingTest } from '../define-tests.js';
import { errorOf } from '../end-test.js';
import type { Retry } from '../test-outcome.js';
import type { Reply, SpecSuite, WorkerRequest } from './protocol.js';

async function requestFromPlugin(request: WorkerRequest): Promise<Reply> {
  const socket = connect(inject('aisbfCheck').socket).end(JSON.stringify(request));
  const reply: Reply = JSON.parse(await text(socket));
  if (reply.type === 'error') throw errorOf(reply.error);
  return reply;
}

const retry: Retry = async (cases, retryNumber) => {
  const reply = await requestFromPlugin({ type: 'retry', cases, retryNumber });
  return reply.type === 'retry' ? reply.outcomes : [];
};

function defineSpec({ name, location, tests }: SpecSuite): ReturnType<typeof describe> {
  const specSuite = describe(name, () => {
    for (const caseTest of tests) defineCaseTest(caseTest, retry);
    for (const task of [specSuite.suite, ...specSuite.tasks]) {
      if (location === undefined) continue;
      // A task of type `collector` is a nested `describe` that Vitest has not resolved yet.
      if (task === undefined || task.type === 'collector') continue;
      task.meta.specLine = location.line;
      // Vitest would take the location from the generated code. Editors and `FILE:LINE` filters need the location in the YAML file.
      if (inject('aisbfCheck').includeTaskLocation) task.location = location;
    }
  });
  return specSuite;
}

export async function defineSpecFile(file: string): Promise<void> {
  const reply = await requestFromPlugin({ type: 'tests', file });
  if (reply.type !== 'tests') return;
  const { findings, specs } = reply.tests;
  for (const finding of findings) defineFindingTest(finding, retry);
  const [firstSuite] = specs.map(defineSpec);
  if (firstSuite === undefined) test.skip('no spec of this file has a test');
  // A name filter selects specs, but must not hide findings. The top-level tests are the findings, so this hook forces them to run.
  beforeAll(() => {
    const topLevelTasks = firstSuite?.suite?.file.tasks ?? [];
    for (const task of topLevelTasks) if (task.type === 'test') task.mode = 'run';
  });
}
