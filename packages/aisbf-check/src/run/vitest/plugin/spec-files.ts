import type { EventEmitter } from 'node:events';
import { relative } from 'node:path';
import type { TestProject } from 'vitest/node';
import { testFilesOf } from './test-files.js';

/** The part of Vite's file watcher that is used here. */
type Watcher = Pick<EventEmitter, 'on' | 'emit'> & { add(paths: string[]): unknown };

const escapeGlob = (path: string): string => path.replace(/[()[\]{}*?!+@|\\]/g, '\\$&');

/** The files of a project that are test files because they hold specs. */
export class SpecFiles {
  /** A file stays in this set when the cluster file no longer names it, because Vitest still takes it for a test file. */
  readonly all = new Set<string>();
  /** True while a mistake in one file keeps all files from running. */
  haveMistakes = false;
  #current: readonly string[] = [];

  private constructor(
    readonly project: TestProject,
    readonly clusterFile: string,
  ) {}

  /** Adds the spec files to the `include` of the project, which is resolved by now and so has Vitest's default or the user's value. */
  static async include(project: TestProject, clusterFile: string): Promise<SpecFiles> {
    const files = new SpecFiles(project, clusterFile);
    await files.#refresh();
    return files;
  }

  /** Vitest runs a saved test file again by itself. This adds new spec files, and the changes that concern all of them. */
  watch(watcher: Watcher): void {
    let isEmitting = false;
    const onEvent = async (path: string): Promise<void> => {
      if (isEmitting || (path !== this.clusterFile && !/\.(ya?ml|json)$/i.test(path))) return;
      const concernsAll = path === this.clusterFile || (this.haveMistakes && this.all.has(path));
      const added = await this.#refresh();
      watcher.add([...added]);
      isEmitting = true;
      for (const file of added) watcher.emit('add', file);
      for (const file of concernsAll ? this.#current : []) watcher.emit('change', file);
      isEmitting = false;
    };
    watcher.add([this.clusterFile, ...this.all]);
    for (const event of ['add', 'change']) watcher.on(event, onEvent);
  }

  /** @returns the files that were not known before */
  async #refresh(): Promise<readonly string[]> {
    this.#current = await testFilesOf(this.clusterFile);
    const { config } = this.project;
    const added = this.#current.filter((file) => !this.all.has(file));
    for (const file of added) this.all.add(file);
    // The list may be Vitest's shared default, so it is replaced and not changed.
    config.include = [...config.include, ...added.map((file) => escapeGlob(relative(config.dir || config.root, file)))];
    return added;
  }
}
