/** Maps each output in `dist` to its source in `src`. Both paths lack the extension. */
export type Entries = Readonly<Record<string, string>>;

const atSamePaths = (paths: readonly string[]): Entries => Object.fromEntries(paths.map((path) => [path, path]));

/** The files that are exported, started as processes or loaded by scripts. A package comes after those whose types it needs. */
export const ENTRIES_BY_FOLDER: Readonly<Record<string, Entries>> = {
  'fake-aisbf': atSamePaths([
    'index',
    'releases',
    'conformance/index',
    'msw/index',
    'net/index',
    'node/schema-sql',
    'upstreams/index',
    'upstreams/provider-server',
    'cli/main',
    'node/main',
    'upstreams/main',
  ]),
  'aisbf-check': {
    'cli/main': 'cli/main',
    index: 'public/index',
    'checks/toolkit': 'checks/toolkit',
    commands: 'public/commands',
    runs: 'public/runs',
    'vitest/index': 'vitest/index',
    'vitest/global-setup-entry': 'vitest/plugin/global-setup-entry',
    'vitest/runner-entry': 'vitest/runner-entry',
    'vitest/spec-file-entry': 'vitest/plugin/spec-file-entry',
  },
  lab: {
    index: 'index',
    'commands/index': 'commands/index',
    'faults/toolkit': 'faults/toolkit',
    'reproduce/index': 'uses/reproduce/index',
    'scenarios/index': 'uses/scenarios/index',
    'vitest/index': 'vitest/index',
    'process/watchdog-main': 'processes/watchdog-main',
    'by-hand/prepare': 'engines/by-hand/prepare',
    'by-hand/providers': 'engines/by-hand/providers',
    'docker/docker-engine': 'engines/docker/docker-engine',
    'docker/images': 'engines/docker/images',
    'docker/relay-main': 'engines/docker/relay-main',
    'real/install': 'components/nodes/released/install',
    'real/places': 'components/nodes/released/places',
    'stores/install-stores': 'components/stores/install-stores',
  },
  nightly: atSamePaths(['commands/index', 'fleet/cluster-process']),
};
