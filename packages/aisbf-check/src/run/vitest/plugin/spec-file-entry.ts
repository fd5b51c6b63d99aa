// This module runs in Vitest's workers, once for each spec file. It only shows results, so it loads no code that probes or evaluates.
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
  const collector = describe(name, () => {
    for (const caseTest of tests) defineCaseTest(caseTest, retry);
    for (const task of [collector.suite, ...collector.tasks]) {
      if (location === undefined || task === undefined || task.type === 'collector') continue;
      task.meta.specLine = location.line;
      // Vitest would take the location from the generated code. Editors and `FILE:LINE` need that of the spec.
      if (inject('aisbfCheck').includeTaskLocation) task.location = location;
    }
  });
  return collector;
}

/** Defines the tests of a spec file: its findings, then a suite for each spec. */
export async function defineSpecFile(file: string): Promise<void> {
  const reply = await requestFromPlugin({ type: 'tests', file });
  if (reply.type !== 'tests') return;
  const { findings, specs } = reply.tests;
  for (const finding of findings) defineFindingTest(finding, retry);
  const [first] = specs.map(defineSpec);
  if (first === undefined) test.skip('no spec of this file has a test');
  // A name filter selects specs. The findings about those specs must not be filtered out.
  beforeAll(() => {
    for (const task of first?.suite?.file.tasks ?? []) if (task.type === 'test') task.mode = 'run';
  });
}
