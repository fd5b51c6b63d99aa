import { schemaSql } from 'fake-aisbf/schema';
import { startChild } from '../../processes/child.js';
import { fakeAisbfScriptPath } from '../../processes/package-files.js';
import { packageMounts } from '../../processes/package-mounts.js';
import { send } from '../../support/send.js';
import type { ContainerNodeStart, NodeKind } from './node-kind.js';
import { compileCacheEnv } from './released/cache-folder.js';

interface FakeKindOptions {
  readonly repair: boolean;
  readonly retryDelays?: boolean;
}

function scriptAndArgs(node: ContainerNodeStart, { repair, retryDelays }: FakeKindOptions): readonly string[] {
  return [
    fakeAisbfScriptPath('node/main.js'),
    '--port',
    String(node.port),
    '--contract',
    node.contract,
    '--release',
    node.release,
    ...node.quirks.flatMap((quirk) => ['--quirk', quirk]),
    ...(repair ? ['--without-quirk', 'mysql-unusable'] : []),
    ...(retryDelays === false ? ['--no-retry-delays'] : []),
  ];
}

/** `repair` turns off the imitated bug that keeps some releases from connecting to MySQL. */
export function fakeNodeKind(options: FakeKindOptions = { repair: false }): NodeKind {
  return {
    name: 'fake',
    available: async () => true,
    tables: async ({ contract }) => schemaSql(contract),
    start: (node) =>
      startChild({
        name: node.id,
        command: process.execPath,
        args: scriptAndArgs(node, options),
        // The process inherits no other variables, just like a real node. An inherited NODE_EXTRA_CA_CERTS would cost 0.15 s of CPU time.
        env: {
          PATH: process.env['PATH'],
          HOME: node.home,
          HTTP_PROXY: node.proxy,
          http_proxy: node.proxy,
          WEB_CONCURRENCY: node.workers?.toString(),
          ...compileCacheEnv(),
        },
        watchdog: node.watchdog,
        ready: async () => (await send(`http://127.0.0.1:${node.port}/`, { timeoutMs: 2000 })).status === 200,
        readyTimeoutMs: 20_000,
      }),
    imageRole: 'node',
    contained: async (node) => ({
      command: ['node', ...scriptAndArgs(node, options)],
      env: {},
      mounts: packageMounts(),
      readyTimeoutMs: 60_000,
    }),
  };
}
