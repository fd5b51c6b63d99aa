import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { glob } from 'tinyglobby';

/** Imitates the caches and artifacts of a repository, by the rules of actions/cache and actions/upload-artifact. */
export class GithubStorage {
  /** The names of the files in each artifact. */
  readonly artifacts = new Map<string, readonly string[]>();
  /** The oldest comes first. */
  readonly caches = new Map<string, Buffer>();

  /** Returns whether the step succeeds. */
  async use(action: string, inputs: Readonly<Record<string, string>>, workspace: string): Promise<boolean> {
    const { name = '', key = '', 'restore-keys': prefixes = '' } = inputs;
    const path = resolve(workspace, inputs['path'] ?? '');
    if (action.startsWith('actions/upload-artifact@')) {
      if (this.artifacts.has(name)) return false;
      this.artifacts.set(name, (await glob('**', { cwd: path })).toSorted());
    } else if (action.startsWith('actions/cache/save@')) {
      if (existsSync(path) && !this.caches.has(key)) this.caches.set(key, await readFile(path));
    } else if (action.startsWith('actions/cache/restore@')) await this.#restore([key, ...prefixes.trim().split('\n')], path);
    else throw new Error(`this runner does not know ${action}`);
    return true;
  }

  async #restore(prefixes: readonly string[], path: string): Promise<void> {
    const latestFirst = [...this.caches].toReversed();
    const [[, content] = []] = prefixes.flatMap((prefix) => latestFirst.filter(([key]) => key.startsWith(prefix)));
    if (content === undefined) return;
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, content);
  }
}
