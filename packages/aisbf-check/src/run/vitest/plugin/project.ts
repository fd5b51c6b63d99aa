import { resolve } from 'node:path';
import type { Reporter, TestSpecification, VitestPluginContext } from 'vitest/node';
import { findClusterFile } from '../../../cluster-file/find-cluster-file.js';
import { sessionFolder } from '../session-folder.js';
import { addJUnitPositions } from './junit-positions.js';
import type { AisbfCheckOptions } from './options.js';
import type { Reply, SelectedFile, WorkerRequest } from './protocol.js';
import { RunnerProcess } from './runner-process.js';
import { SpecFiles } from './spec-files.js';
import { listenForWorkers } from './worker-socket.js';

/** Gives the spec files of this project that Vitest is about to run on this machine. */
async function selectedFiles(
  { vitest, project }: VitestPluginContext,
  specifications: readonly TestSpecification[],
  specFiles: ReadonlySet<string>,
): Promise<readonly SelectedFile[]> {
  const { shard, sequence } = vitest.config;
  const inShard = new Set(shard === undefined ? specifications : await new sequence.sequencer(vitest).shard([...specifications]));
  return specifications
    .filter((specification) => inShard.has(specification) && specification.project === project && specFiles.has(specification.moduleId))
    .map(({ moduleId, testNamePattern, testLines }) => ({
      file: moduleId,
      namePattern: testNamePattern ?? project.serializedConfig.testNamePattern,
      lines: testLines,
    }));
}

/**
 * Connects the plugin to a project of Vitest: its list of test files, its runs and its reporters.
 * @returns the spec files; in watch mode the set grows
 */
export async function setUpProject(context: VitestPluginContext, options: AisbfCheckOptions<string>): Promise<ReadonlySet<string>> {
  const { vitest, project } = context;
  const { root } = project.config;
  const currentEnv = () => ({ ...process.env, ...project.serializedConfig.env });
  const cluster = await findClusterFile({ option: options.cluster, env: currentEnv(), cwd: root });
  const specFiles = await SpecFiles.include(project, resolve(cluster));
  if (vitest.config.watch) specFiles.watch(vitest.vite.watcher);
  const say = (text: string): void => vitest.logger.error(text.trimEnd());
  const folder = sessionFolder({ pid: process.pid, env: currentEnv(), say, onEnd: (remove) => vitest.onClose(remove) });

  let files: readonly SelectedFile[] = [];
  let runner: RunnerProcess | undefined;

  // The first worker starts the run, so `globalSetup` has already had its turn. `vitest list` starts no run and selects no file.
  function startRunner(): RunnerProcess {
    const withAllure = project.config.setupFiles.some((file) => file.includes('allure-vitest'));
    const job = { options: { ...options, cluster }, sessionFolder: folder, withAllure, isWatching: vitest.config.watch, files };
    const started = new RunnerProcess(job, { cwd: root, env: currentEnv() });
    vitest.onCancel(() => started.cancel());
    void started.started.then((reply) => {
      specFiles.haveMistakes = reply.type === 'error';
      if (reply.type === 'run' && reply.notices.length > 0) say(reply.notices.join('\n'));
    });
    return started;
  }

  function answer(request: WorkerRequest): Promise<Reply> {
    runner ??= startRunner();
    return runner.ask(request);
  }

  function endRun(): void {
    runner?.close();
    runner = undefined;
    files = [];
  }

  const socket = await listenForWorkers(answer);
  project.provide('aisbfCheck', { socket: socket.path, includeTaskLocation: project.config.includeTaskLocation === true });
  vitest.onClose(() => {
    endRun();
    socket.close();
  });
  const reporter: Reporter = {
    onInit: () => addJUnitPositions(vitest),
    async onTestRunStart(specifications) {
      endRun();
      files = await selectedFiles(context, specifications, specFiles.all);
    },
    onTestCaseReady({ id, module }) {
      // The worker runs findings although a name filter excludes them. Reporters read this copy of the task, which still says `skip`.
      const task = specFiles.all.has(module.moduleId) ? vitest.state.idMap.get(id) : undefined;
      if (task?.result !== undefined && task.result.state !== 'skip') task.mode = 'run';
    },
    onTestRunEnd: endRun,
  };
  vitest.config.reporters.push(reporter);
  return specFiles.all;
}
