import type { EventEmitter } from 'node:events';
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { difference, noop, uniq } from 'es-toolkit';
import type { TestProject } from 'vitest/node';
import { displayPath } from '../../model/paths.js';
import type { Spec } from '../../model/spec.js';
import { testFilesOf } from '../../specs/file/spec-entries.js';
import { vitePath } from '../vite-path.js';

type Watcher = Pick<EventEmitter, 'on' | 'emit'> & { add(paths: string[]): unknown };

const escapeGlob = (path: string): string => path.replace(/[()[\]{}*?!+@|\\]/g, '\\$&');

/**
 * Makes the cluster file and its spec files the test files of a project. It ignores mistakes in them, which the run reports.
 * It keeps every path in Vite's form, because it compares them with the ids of modules.
 */
export class SpecFiles {
  /** Every spec file seen so far. A file stays here after the cluster file stops naming it, because Vitest still treats it as a test file. */
  readonly all = new Set<string>();
  /** A mistake in one file keeps every file from running. These files were due meanwhile, and run when it is corrected. */
  readonly #blocked = new Set<string>();
  #current: readonly string[] = [];
  #filesWithDeclaredTests: readonly string[] = [];
  #declaringFile: string;
  /** The spec files that refer to each schema, prompt or other file. */
  readonly #dependents = new Map<string, Set<string>>();

  private constructor(
    readonly project: TestProject,
    readonly clusterFile: string,
  ) {
    this.#declaringFile = vitePath(clusterFile);
  }

  static async include(project: TestProject, clusterFile: string): Promise<SpecFiles> {
    const files = new SpecFiles(project, clusterFile);
    await files.#refresh();
    return files;
  }

  noteRun(files: readonly string[], { wasBlocked }: { readonly wasBlocked: boolean }): void {
    for (const file of files) {
      if (wasBlocked) this.#blocked.add(file);
      else this.#blocked.delete(file);
    }
  }

  /** Secrets may be missing until the user's `globalSetup` has run, so none is read. */
  async readSpecs(): Promise<readonly Spec[]> {
    const { loadClusterWithoutSecrets } = await import('../../cluster-file/without-secrets.js');
    const loaded = await loadClusterWithoutSecrets(this.#declaringFile, (path, specFile) => {
      const file = vitePath(path);
      this.#dependents.set(file, (this.#dependents.get(file) ?? new Set<string>()).add(vitePath(specFile)));
    }).catch(noop);
    return loaded?.cluster.specs ?? [];
  }

  /** The cluster file is always among them, because it stands for the routes and checks. */
  async readFilesWithChats(): Promise<ReadonlySet<string>> {
    const specs = (await this.readSpecs()).filter(({ steps, cleanup }) => [...steps, ...cleanup].some(({ effect }) => effect === 'spends'));
    return new Set([this.#declaringFile, ...specs.map(({ file }) => vitePath(file))]);
  }

  /** Adds the cluster file to file filters that select every declared test, so that a gate with `vitest run specs` has the checks. */
  async widenFilters(filters: string[] = []): Promise<string[]> {
    if (filters.length === 0) return filters;
    // Vitest reports an invalid filter itself.
    const matches = (await this.project.vitest.globTestSpecifications(filters).catch(noop)) ?? [];
    const wholeFiles = matches
      .filter(({ project, testLines }) => project === this.project && !testLines?.length)
      .map(({ moduleId }) => moduleId);
    const selectsAll = this.#filesWithDeclaredTests.every((file) => wholeFiles.includes(file));
    return selectsAll && !wholeFiles.includes(this.#declaringFile) ? [...filters, this.#declaringFile] : filters;
  }

  /** Returns globs for the files that specs depend on. No spec file imports them, so Vitest does not know them. */
  async dependencyGlobs(): Promise<readonly string[]> {
    await this.readSpecs();
    return [this.#declaringFile, ...this.#dependents.keys()].map(escapeGlob);
  }

  /** Registers new spec files, and re-runs those that a change of another file affects. Vitest re-runs a saved spec file by itself. */
  async watch(watcher: Watcher): Promise<void> {
    const watchAll = async (): Promise<void> => {
      await this.readSpecs();
      watcher.add([this.#declaringFile, ...this.all, ...this.#dependents.keys()]);
    };
    // `onEvent` emits events on the same watcher, and must ignore its own events.
    let isEmitting = false;
    const emit = (event: 'add' | 'change', files: readonly string[]): void => {
      isEmitting = true;
      for (const file of files) watcher.emit(event, file);
      isEmitting = false;
    };
    const onEvent = async (path: string): Promise<void> => {
      const dependents = this.#dependents.get(path);
      const affectsAll = this.#isShared(path);
      const mayCorrectMistake = this.all.has(path) || dependents !== undefined;
      if (isEmitting || !(affectsAll || dependents !== undefined || /\.(ya?ml|json)$/i.test(path))) return;
      const isAffected = (file: string) => affectsAll || dependents?.has(file) || (mayCorrectMistake && this.#blocked.has(file));
      const affected = this.#current.filter((file) => isAffected(file) && existsSync(file));
      // Vitest is about to run a saved cluster file. The spec files join that run only if they are announced at once.
      emit('change', affected);
      const added = await this.#refresh();
      await watchAll();
      emit('add', added);
    };
    await watchAll();
    for (const event of ['add', 'change', 'unlink']) watcher.on(event, (path: string) => onEvent(vitePath(path)));
  }

  #isShared(path: string): boolean {
    return path === this.#declaringFile || path.startsWith(posix.join(posix.dirname(this.#declaringFile), 'checks/'));
  }

  async #refresh(): Promise<readonly string[]> {
    const found = await testFilesOf(this.clusterFile).catch(noop);
    this.#declaringFile = vitePath(found?.declaringFile ?? this.#declaringFile);
    this.#filesWithDeclaredTests = found?.files.map(vitePath) ?? [this.#declaringFile];
    const earlier = this.#current;
    this.#current = uniq([this.#declaringFile, ...this.#filesWithDeclaredTests]);
    const { config } = this.project;
    const added = this.#current.filter((file) => !this.all.has(file));
    for (const file of added) this.all.add(file);
    // Vitest may share this array as its default value, so the array is replaced and not mutated.
    config.include = [...config.include, ...added.map((file) => escapeGlob(displayPath(file, config.dir || config.root)))];
    return difference(this.#current, earlier);
  }
}
