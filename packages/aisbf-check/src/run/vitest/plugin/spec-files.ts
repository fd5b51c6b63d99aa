import type { EventEmitter } from 'node:events';
import { relative } from 'node:path';
import type { TestProject } from 'vitest/node';
import { testFilesOf } from './test-files.js';

type Watcher = Pick<EventEmitter, 'on' | 'emit'> & { add(paths: string[]): unknown };

const escapeGlob = (path: string): string => path.replace(/[()[\]{}*?!+@|\\]/g, '\\$&');

export class SpecFiles {
  /** Every spec file seen so far. A file stays here after the cluster file stops naming it, because Vitest still treats it as a test file. */
  readonly all = new Set<string>();
  /** True while a mistake in one file keeps all files from running. */
  haveMistakes = false;
  #current: readonly string[] = [];

  private constructor(
    readonly project: TestProject,
    readonly clusterFile: string,
  ) {}

  static async include(project: TestProject, clusterFile: string): Promise<SpecFiles> {
    const files = new SpecFiles(project, clusterFile);
    await files.#refresh();
    return files;
  }

  /** Registers new spec files, and re-runs all spec files after a change that affects them all. Vitest re-runs a single saved file by itself. */
  watch(watcher: Watcher): void {
    // `onEvent` emits events on the same watcher, and must ignore its own events.
    let isEmitting = false;
    const onEvent = async (path: string): Promise<void> => {
      const isRelevant = path === this.clusterFile || /\.(ya?ml|json)$/i.test(path);
      if (isEmitting || !isRelevant) return;
      const affectsAll = path === this.clusterFile || (this.haveMistakes && this.all.has(path));
      const added = await this.#refresh();
      watcher.add([...added]);
      isEmitting = true;
      for (const file of added) watcher.emit('add', file);
      if (affectsAll) for (const file of this.#current) watcher.emit('change', file);
      isEmitting = false;
    };
    watcher.add([this.clusterFile, ...this.all]);
    for (const event of ['add', 'change']) watcher.on(event, onEvent);
  }

  async #refresh(): Promise<readonly string[]> {
    this.#current = await testFilesOf(this.clusterFile);
    const { config } = this.project;
    const added = this.#current.filter((file) => !this.all.has(file));
    for (const file of added) this.all.add(file);
    // Vitest may share this array as its default value, so the array is replaced and not mutated.
    config.include = [...config.include, ...added.map((file) => escapeGlob(relative(config.dir || config.root, file)))];
    return added;
  }
}
