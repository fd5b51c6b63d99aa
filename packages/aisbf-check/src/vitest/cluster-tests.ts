import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { afterAll, expect } from 'vitest';
import type { RunChecksResult } from '../run/run-checks.js';
import { onRerunOf, type SuiteOptions } from './options.js';
import { hasRepeats, REPEATS_WARNING } from './repeats.js';
import { sessionFolder } from './session-folder.js';
import { planSuite } from './suite-plan.js';
import { runForSuite } from './suite-run.js';
import { defineSuiteTests } from './suite-tests.js';
import { type TestNode, testNodes } from './test-nodes.js';
import { throwWithEnvAdvice } from './unset-variables.js';
import { cancellationSignal } from './worker-cancellation.js';

const printMessage = (text: string): void => void process.stderr.write(text);

function warnOfRepeats(folder: string): void {
  if (!hasRepeats(Reflect.get(globalThis, '__vitest_worker__')?.config)) return;
  // Only the first of the workers creates this folder.
  const isFirst = mkdirSync(join(folder, 'warned-of-repeats'), { recursive: true }) !== undefined;
  if (isFirst) printMessage(`Warning: ${REPEATS_WARNING}\n`);
}

export async function defineClusterTests(options: SuiteOptions<string>): Promise<RunChecksResult & { nodes: readonly TestNode[] }> {
  const { env } = process;
  const onRerun = onRerunOf(options, env);
  const plan = await planSuite(options).catch((error: unknown) => throwWithEnvAdvice(error, options.env));
  // This is the id of Vitest's main process. A worker is either its child process or one of its threads.
  const pid = isMainThread ? process.ppid : process.pid;
  const folder = sessionFolder({ pid, env, say: printMessage, onEnd: afterAll });
  warnOfRepeats(folder);
  const run = await runForSuite(plan, {
    folder,
    testFile: expect.getState().testPath ?? '',
    onRerun: env['VITEST_MODE'] === 'WATCH' ? onRerun : undefined,
    say: printMessage,
    cancellation: cancellationSignal(),
  });
  defineSuiteTests(plan, run, options.names);
  return { ...run.result, nodes: testNodes(plan, run) };
}
