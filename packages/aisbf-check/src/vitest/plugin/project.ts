import { resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { difference } from 'es-toolkit';
import type { Reporter, TestModule, TestProject, Vitest, VitestPluginContext } from 'vitest/node';
import { findFileToTest } from '../../cluster-file/inside-lab.js';
import { RECORDS_FOLDER } from '../../record/file-name.js';
import { RunnerProcess } from '../runner-process.js';
import { sessionFolder } from '../session-folder.js';
import { validateOptions } from '../validate-options.js';
import { excludedFilesError } from './excluded-files.js';
import { mergeAnnotations } from './github-annotations.js';
import { addJUnitPositions } from './junit-positions.js';
import { type AisbfCheckOptions, PLUGIN_OPTION_RULES } from './options.js';
import type { PassedTests, PluginRequest, Reply, RunSummary, TagSet } from './protocol.js';
import { excludeReproductions } from './reproductions.js';
import { RunDisplay } from './run-display.js';
import { SelectedFiles } from './selected-files.js';
import { setupWarnings } from './setup-mistakes.js';
import { shareErrors } from './shared-errors.js';
import { SpecFiles } from './spec-files.js';
import { defineTags, tagSetsToFilter } from './spec-tags.js';
import { shortenTestListing } from './test-listing.js';
import { vitestCommand } from './vitest-command.js';
import { listenForWorkers } from './worker-socket.js';

/** `vitest list` only parses the source of test files, which shows no test of a spec file. */
function listByLoading(vitest: Vitest): void {
  const collect = vitest.collect.bind(vitest);
  vitest.collect = (filters, options) => collect(filters, { ...options, staticParse: false });
}

/** Retries follow the run, so with them no failure is final while it goes. */
function bailOf({ serializedConfig: { bail, retry } }: TestProject): number | undefined {
  const retries = typeof retry === 'object' ? retry.count : retry;
  return bail && !Number(retries) ? Number(bail) : undefined;
}

function linesAfterSummary(summary: RunSummary, modules: readonly TestModule[], wasInterrupted: boolean): readonly string[] {
  const { causes = [], closing, warnings = [] } = summary;
  // A retry may have passed every test.
  if (modules.every((module) => module.ok())) return warnings;
  if (!wasInterrupted) return closing;
  const errors = modules.flatMap(({ children }) => [...children.allTests('failed')]).flatMap((test) => test.result().errors ?? []);
  const shown = errors.map(({ message }) => message);
  return [...difference(causes, shown).map((cause) => `${cause}\n`), ...closing];
}

/**
 * Connects the plugin to a Vitest project. It adds the spec files to the project's test files, and serves their results to the workers from a
 * runner process that it starts for each test run.
 * @returns the paths of the spec files; in watch mode the set grows
 */
export async function setUpProject(context: VitestPluginContext, options: AisbfCheckOptions<string>): Promise<ReadonlySet<string>> {
  validateOptions('set up aisbfCheck', options, PLUGIN_OPTION_RULES);
  const { vitest, project } = context;
  const { root } = project.config;
  const currentEnv = () => ({ ...process.env, ...project.serializedConfig.env });
  const cluster = await findFileToTest({ option: options.cluster, env: currentEnv(), cwd: root });
  const specFiles = await SpecFiles.include(project, cluster);
  if (vitest.config.watch) await specFiles.watch(vitest.vite.watcher);
  if (vitest.config.changed || vitest.config.related) vitest.config.forceRerunTriggers.push(...(await specFiles.dependencyGlobs()));
  defineTags(project, await tagSetsToFilter(project, specFiles));
  const printMessage = (text: string): void => vitest.logger.error(text.trimEnd());
  const settings = JSON.stringify([cluster, options, project.serializedConfig.env]);
  for (const warning of setupWarnings(project, settings, specFiles.all)) printMessage(`Warning: ${warning}`);
  excludeReproductions(project);
  listByLoading(vitest);
  mergeAnnotations(vitest.logger);
  const start = vitest.start.bind(vitest);
  vitest.start = async (filters) => {
    const result = await start(await specFiles.widenFilters(filters));
    const error = filters?.length || vitest.config.watch ? undefined : await excludedFilesError(project, specFiles.all);
    if (error !== undefined) {
      printMessage(error);
      process.exitCode ||= 1;
    }
    return result;
  };
  const folder = sessionFolder({ pid: process.pid, env: currentEnv(), say: printMessage, onEnd: (remove) => vitest.onClose(remove) });

  const selectedFiles = new SelectedFiles(context, specFiles.all, () => specFiles.readFilesWithChats());
  const label = project.name ? `aisbf-check (${project.name})` : 'aisbf-check';
  const display = new RunDisplay(label, printMessage, vitest.config.silent === true);
  const printLines = (lines: readonly string[]): void => {
    if (lines.length > 0) printMessage(lines.join('\n'));
  };
  let runner: RunnerProcess | undefined;
  let summary: RunSummary | undefined;
  let passed: PassedTests = new Map();
  let tagSets: Promise<readonly TagSet[]> | undefined;

  // The runner starts at the first request of a worker, so the user's `globalSetup` has already run.
  // For `vitest list`, no file is announced and nothing is probed.
  function startRunner(deselectedTags: readonly TagSet[]): RunnerProcess {
    const withAllure = project.config.setupFiles.some((file) => file.includes('allure-vitest'));
    const job = {
      options: { ...options, cluster },
      userFolder: process.cwd(),
      vitestCommand: vitestCommand(project, cluster, currentEnv()),
      reportsFolder: resolve(root, RECORDS_FOLDER),
      sessionFolder: folder,
      withAllure,
      isWatching: vitest.config.watch,
      passed,
      bail: bailOf(project),
      knownFiles: specFiles.all,
      ...selectedFiles.current(),
      deselectedTags,
    };
    const newRunner = new RunnerProcess(
      { type: 'run', job },
      { cwd: root, env: currentEnv(), onUpdate: (update) => display.update(update) },
    );
    vitest.onCancel(() => newRunner.cancel());
    // Vitest calls no listener for an earlier cancellation, and lets a worker load the file that it has begun.
    if (Reflect.get(vitest, 'isCancelling') === true) newRunner.cancel();
    void newRunner.started.then((reply) => {
      display.endCount();
      specFiles.noteRun(
        job.files.map(({ file }) => file),
        { wasBlocked: reply.type === 'error' },
      );
      if (reply.type !== 'run') return;
      summary = reply;
      passed = reply.passed ?? passed;
      printLines(reply.notices);
    });
    return newRunner;
  }

  async function handleRequest(request: PluginRequest): Promise<Reply> {
    if (request.type === 'tags') {
      tagSets ??= tagSetsToFilter(project, specFiles);
      return { type: 'tags', tagSets: await tagSets };
    }
    runner ??= startRunner(request.type === 'tests' ? request.deselectedTags : []);
    return runner.request(request);
  }

  function endRun(): void {
    runner?.close();
    runner = undefined;
    summary = undefined;
    tagSets = undefined;
  }

  const socket = await listenForWorkers(handleRequest);
  // A filter with a line sets this option only in the root configuration.
  const includeTaskLocation = [project, vitest].some(({ config }) => config.includeTaskLocation);
  // `--bail` leaves the last tests without a result, which a JUnit report shows as a pass.
  const runsFindingsFirst = Boolean(project.config.bail || vitest.config.bail) && !vitest.config.watch;
  project.provide('aisbfCheck', { socket: socket.path, includeTaskLocation, runsFindingsFirst });
  // On a signal, Vitest exits without calling a reporter. Its live summary would overwrite lines that are printed after this hook.
  vitest.logger.onTerminalCleanup(() => printLines(display.takeLastLines()));
  vitest.onClose(() => {
    endRun();
    socket.close();
  });
  // This reporter hooks into the phases of a Vitest run, and prints the causes at its end.
  const reporter: Reporter = {
    onInit() {
      const reporters: unknown = Reflect.get(vitest, 'reporters');
      if (!Array.isArray(reporters)) return;
      addJUnitPositions(reporters);
      shareErrors(reporters);
      shortenTestListing(reporters, vitest, specFiles.all);
      display.joinLiveSummaries(reporters);
    },
    onTestRunStart(specifications) {
      endRun();
      selectedFiles.announced = specifications;
    },
    onTestCaseReady({ id, module }) {
      // A spec file also has a test for each finding. Our workers run those tests even if a name filter excludes them. Vitest's main
      // process still has them marked as `skip`, so their mode is corrected here for the other reporters.
      const task = specFiles.all.has(module.moduleId) ? vitest.state.idMap.get(id) : undefined;
      if (task?.result !== undefined && task.result.state !== 'skip') task.mode = 'run';
    },
    async onTestRunEnd(modules, _errors, reason) {
      const ownModules = modules.filter(({ moduleId }) => specFiles.all.has(moduleId));
      const lines = [
        ...display.takeLastLines(),
        ...(summary === undefined ? [] : linesAfterSummary(summary, ownModules, reason === 'interrupted')),
      ];
      endRun();
      selectedFiles.clear();
      // Vitest calls all reporters at once, and the others print their summary first.
      await setImmediate();
      printLines(lines);
    },
  };
  vitest.config.reporters.push(reporter);
  return specFiles.all;
}
