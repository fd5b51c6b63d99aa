import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { execa } from 'execa';

const root = join(import.meta.dirname, '../..');
/** The copy omits these folders, which are large or ignored by git. */
const NOT_COPIED = ['.git', 'node_modules', 'dist', 'reports'];

/** Creates a git repository from the working tree, including uncommitted changes. */
export async function repositoryIn(path: string): Promise<void> {
  await cp(root, path, { recursive: true, filter: (file) => !NOT_COPIED.includes(basename(file)) });
  const git = (...words: readonly string[]) =>
    execa('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...words], { cwd: path });
  await git('init', '--quiet');
  // Compression would take seconds here, and again in each clone.
  await git('config', 'core.compression', '0');
  await git('config', 'pack.window', '0');
  await git('add', '--all');
  await git('commit', '--quiet', '--message', 'everything');
}
