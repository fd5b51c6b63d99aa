import type { TestProject } from 'vitest/node';
import { CLUSTER_VARIABLE, fileForCommands } from '../../cluster-file/find-cluster-file.js';
import { displayPath } from '../../model/paths.js';
import { shellQuote } from '../../model/shell-quote.js';

const DEFAULT_CONFIG = /^vite(st)?\.config\.\w+$/;

/**
 * Returns the start of a command that runs tests of this project on the same cluster. Besides the variable, the configuration file, the
 * project and the mode may each have chosen that cluster.
 */
export function vitestCommand({ vitest, name, config }: TestProject, clusterFile: string, env: NodeJS.ProcessEnv): string {
  const { root, mode } = vitest.config;
  const { configFile } = vitest.vite.config;
  const configPath = configFile ? displayPath(configFile, root) : '';
  const options = {
    root: displayPath(root, process.cwd()),
    config: DEFAULT_CONFIG.test(configPath) ? '' : configPath,
    project: name,
    mode: mode === 'test' ? '' : mode,
  };
  const file = fileForCommands(clusterFile, config.root, env);
  return [
    ...(file === undefined ? [] : [`${CLUSTER_VARIABLE}=${shellQuote(file)}`]),
    'npx vitest run',
    ...Object.entries(options).flatMap(([option, value]) => (value ? [`--${option}=${shellQuote(value)}`] : [])),
  ].join(' ');
}
