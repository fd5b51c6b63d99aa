// A Vitest configuration imports this module too. It cannot load `vitest` if it is CommonJS, so nothing here imports that at the top.
import type { RunChecksOptions, RunChecksResult } from '../run-checks.js';
import type { ClusterTestsOptions, SuiteOptions } from './options.js';
import type { TestNode } from './test-nodes.js';

export type { BuiltInCheckName } from './check-names.js';
export { expectNoFindings } from './expect-no-findings.js';
export type { NodeResponse } from './node-response.js';
export type { AisbfCheckOptions } from './plugin/options.js';
export { aisbfCheck } from './plugin/plugin.js';
export type { RequestOptions } from './spec-request.js';
export type { ClusterTestsOptions, RunChecksOptions, RunChecksResult, SuiteOptions, TestNode };

export interface ClusterTestsResult extends RunChecksResult {
  /** For assertions of one's own on every node. */
  readonly nodes: readonly TestNode[];
}

/**
 * Probes the cluster once, and defines a test for each finding, then one for each test case. Await it at the top of a test file, or in an async
 * `describe`.
 *
 *     const { nodes } = await clusterTests({ allow: ['spends'], names: 'sentence' });
 *     test.each(nodes)('$id is up', async ({ request }) => expect((await request('/')).status).toBe(200));
 *
 * The files of a suite share one run ({@link SuiteOptions.run}), and so do re-runs in watch mode ({@link ClusterTestsOptions.onRerun}).
 *
 * @throws {ClusterFileError} where the cluster file cannot be used
 */
export async function clusterTests<Own extends string = never>(options: SuiteOptions<Own> = {}): Promise<ClusterTestsResult> {
  const { defineClusterTests } = await import('./cluster-tests.js');
  return defineClusterTests(options);
}
