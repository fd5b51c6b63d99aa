import { existsSync } from 'node:fs';
import { access, chmod, mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { vi } from 'vitest';

const PACKAGES = ['rootlesskit', 'slirp4netns', 'uidmap', 'docker-compose'];
const START = '/usr/share/docker.io/contrib/dockerd-rootless.sh';
const USER = 'aisbf-check-rootless';
const TUN = '/dev/net/tun';

async function install(): Promise<void> {
  const { exitCode } = await execa('dpkg', ['-s', ...PACKAGES], { reject: false });
  if (exitCode === 0) return;
  const args = ['install', '-y', '-qq', '--no-install-recommends', ...PACKAGES];
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  const { exitCode: code } = await execa('apt-get', args, { env, reject: false });
  if (code === 0) return;
  await execa('apt-get', ['update', '-qq']);
  await execa('apt-get', args, { env });
}

/** Returns why a rootless Docker engine cannot run here, or undefined if it can. */
export async function whyRootlessIsUnavailable(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'only root can make another user for it';
  if (!existsSync(START)) return "it needs the start script of Debian's docker.io";
  const { exitCode } = await execa('setpriv', ['--reuid=65534', '--clear-groups', 'unshare', '--user', 'true'], { reject: false });
  if (exitCode !== 0) return 'other users may not make user namespaces';
  return access(TUN).then(
    () => undefined,
    () => `there is no ${TUN}`,
  );
}

export interface RootlessDocker extends AsyncDisposable {
  /** The value for DOCKER_HOST. */
  readonly host: string;
}

/** Starts a rootless Docker engine, as many laptops have. It runs as a temporary user, who is deleted on disposal. */
export async function startRootlessDocker(): Promise<RootlessDocker> {
  await install();
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-rootless-'));
  const [home, run] = [join(folder, 'home'), join(folder, 'run')];
  // This is the mode that udev sets on ordinary machines.
  await chmod(TUN, 0o666);
  await chmod(folder, 0o755);
  // A killed run leaves its user behind. userdel refuses a user who still has processes.
  await execa('userdel', [USER], { reject: false });
  await execa('useradd', ['--create-home', '--home-dir', home, USER]);
  await mkdir(run, { mode: 0o700 });
  await execa('chown', [USER, run]);
  const env = { HOME: home, TMPDIR: home, XDG_RUNTIME_DIR: run, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
  const args = ['--reuid', USER, '--regid', USER, '--init-groups', START, '--iptables=false'];
  const engine = execa('setpriv', args, { env, all: true, reject: false });
  const socket = join(run, 'docker.sock');
  try {
    await vi.waitFor(() => access(socket), { timeout: 60_000, interval: 200 });
  } catch (cause) {
    engine.kill();
    throw new Error(`Failed to start a rootless engine: ${(await engine).all}`, { cause });
  }
  return {
    host: `unix://${socket}`,
    async [Symbol.asyncDispose]() {
      process.kill(Number(await readFile(join(run, 'docker.pid'), 'utf8')));
      await engine;
      await execa('userdel', [USER]);
      await rm(folder, { recursive: true, force: true });
    },
  };
}
