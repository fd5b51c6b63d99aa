// Vitest configuration files import this module too. A CommonJS configuration cannot load `vitest`, so this module must not import it statically.
import type { RunChecksOptions, RunChecksResult } from '../run/run-checks.js';
import { assertTimersFire } from './fake-timers.js';
import type { ClusterTestsOptions, SuiteOptions } from './options.js';
import type { TestNode } from './test-nodes.js';
import { assertCurrentVitest } from './vitest-version.js';

export type { BuiltInCheckName } from './check-names.js';
export type { NodeResponse } from './node-response.js';
export type { AisbfCheckOptions } from './plugin/options.js';
export { aisbfCheck } from './plugin/plugin.js';
export type { RequestOptions } from './spec-request.js';
export type { ClusterTestsOptions, RunChecksOptions, RunChecksResult, SuiteOptions, TestNode };

export interface ClusterTestsResult extends RunChecksResult {
  /** The nodes of the cluster, for writing your own assertions against each of them. */
  readonly nodes: readonly TestNode[];
}

/**
 * Probes the cluster once, and defines a test for each finding, then one for each test case. Await it at the top of a test file, or in an async
 * `describe`.
 *
 *     const { nodes } = await clusterTests({ allow: ['spends'], names: 'sentence' });
 *     test.each(nodes)('$id is up', async ({ request }) => expect((await request('/')).status).toBe(200));
 *
 * All test files share one run ({@link SuiteOptions.run}), and so do re-runs in watch mode ({@link ClusterTestsOptions.onRerun}).
 * In the example, `spends` permits requests that cost money. The type parameter `Own` is the union of the ids of your custom checks.
 *
 * @throws {ClusterFileError} if the cluster file is missing or invalid
 */
export async function clusterTests<Own extends string = never>(options: SuiteOptions<Own> = {}): Promise<ClusterTestsResult> {
  assertCurrentVitest();
  assertTimersFire();
  const { defineClusterTests } = await import('./cluster-tests.js');
  return defineClusterTests(options);
}
