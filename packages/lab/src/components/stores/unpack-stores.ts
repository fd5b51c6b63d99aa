import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { buildAtomically } from '../../processes/build-atomically.js';
import type { StoreProgram } from './store-programs.js';

/** Each program's path in the packages, and the options that it needs away from `/usr`. `--force` skips a look-up of the host's name. */
const LAUNCHERS: Readonly<Record<StoreProgram, string>> = {
  mariadbd: '"$root/usr/sbin/mariadbd" "$@" --basedir="$root/usr"',
  'mariadb-install-db': '"$root/usr/bin/mariadb-install-db" "$@" --basedir="$root/usr" --force',
  'redis-server': '"$root/usr/bin/redis-server" "$@"',
};

const run = execa({ stdin: 'ignore', env: { DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C' } });

/** Downloads the packages, and those of their dependencies that the system lacks. apt needs no root if it has folders of its own. */
async function download(folder: string): Promise<readonly string[]> {
  const [lists, archives] = [join(folder, 'lists'), join(folder, 'archives')];
  for (const path of [lists, archives]) await mkdir(join(path, 'partial'), { recursive: true });
  const settings = [`Dir::State::lists=${lists}`, `Dir::Cache=${folder}`, `Dir::Cache::archives=${archives}`, 'Debug::NoLocking=1'];
  const options = settings.flatMap((setting) => ['-o', setting]);
  // One broken source makes the update fail, although the lists of the others are enough.
  const update = await run('apt-get', [...options, 'update', '-qq'], { reject: false });
  // Some releases put the version into the name, such as mariadb-server-core-10.6.
  const { stdout } = await run('apt-cache', [...options, 'pkgnames', 'mariadb-server-core']);
  const [server = 'mariadb-server-core'] = stdout.match(/^mariadb-server-core(-[\d.]+)?$/gm)?.sort() ?? [];
  const packages = [server, server.replace('server', 'client'), 'redis-server', 'redis-tools'];
  // The programs find each other below one root, so `--reinstall` also fetches a package that is installed.
  const install = ['install', '-y', '-qq', '--download-only', '--reinstall', '--no-install-recommends', ...packages];
  const { failed, stderr } = await run('apt-get', [...options, ...install], { reject: false });
  if (failed) throw new Error(`${update.stderr}\n${stderr}`.trim());
  return (await readdir(archives)).filter((name) => name.endsWith('.deb')).map((name) => join(archives, name));
}

async function libraryFolders(root: string): Promise<readonly string[]> {
  const folders: string[] = [];
  for (const parent of ['usr/lib', 'lib']) {
    const names = await readdir(join(root, parent)).catch(() => []);
    folders.push(...names.filter((name) => name.includes('-linux-')).map((name) => `${parent}/${name}`));
  }
  return [...folders, 'usr/lib'];
}

async function writeLaunchers(root: string): Promise<void> {
  const libraries = (await libraryFolders(root)).map((folder) => `$root/${folder}`).join(':');
  for (const [name, command] of Object.entries(LAUNCHERS)) {
    const script = `#!/bin/sh\nroot=$(dirname "$0")\nexport LD_LIBRARY_PATH="${libraries}"\nexec ${command}\n`;
    await writeFile(join(root, name), script, { mode: 0o755 });
  }
}

/** Unpacks Debian's or Ubuntu's MariaDB and Redis into a folder, with a launcher for each program at its top. */
export async function unpackStores(folder: string): Promise<void> {
  try {
    await buildAtomically(folder, async (draft) => {
      const downloads = join(draft, 'downloads');
      for (const file of await download(downloads)) await run('dpkg-deb', ['--extract', file, draft]);
      await rm(downloads, { recursive: true });
      await writeLaunchers(draft);
      await run(join(draft, 'mariadbd'), ['--no-defaults', '--version']);
      await run(join(draft, 'redis-server'), ['--version']);
    });
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new Error(
      `Failed to unpack MariaDB and Redis: ${why}\nPlease check that apt's sources are reachable, or run sudo apt-get install mariadb-server redis-server.`,
      { cause },
    );
  }
}
