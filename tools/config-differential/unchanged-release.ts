import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { launcherFile, places } from '../../packages/lab/src/components/nodes/released/places.js';
import { send } from '../../packages/lab/src/support/send.js';
import { GLOBAL_TOKEN } from './draw-files.js';
import { type Outcomes, REJECTED, sendFirstChats } from './first-chats.js';

const PORT = 17_765;
const POLL_MS = 200;

export interface ReleaseRun {
  readonly release: string;
  readonly folder: string;
  readonly routes: readonly string[];
  /** Google's library ignores the endpoint in the files. */
  readonly geminiUrl: string;
}

/** Starts a released node on the files as they are, with no part of the lab around it. Its logs are copied into their folder. */
export async function outcomesOfRelease({ release, folder, routes, geminiUrl }: ReleaseRun): Promise<Outcomes> {
  const { python, share, tokenizers } = places();
  const home = mkdtempSync(join(tmpdir(), 'aisbf-release-'));
  cpSync(folder, join(home, '.aisbf'), { recursive: true });
  const env = {
    HOME: home,
    LANG: 'C.UTF-8',
    TIKTOKEN_CACHE_DIR: tokenizers,
    SSL_CERT_DIR: dirname(launcherFile()),
    GOOGLE_GEMINI_BASE_URL: geminiUrl,
  };
  const words = ['-B', launcherFile(), '--unprivileged', '--', 'main.py', '--port', String(PORT)];
  const node = execa(python, words, {
    cwd: share(release),
    env,
    extendEnv: false,
    stdio: 'ignore',
    reject: false,
  });
  const url = `http://127.0.0.1:${PORT}`;
  try {
    while (node.nodeChildProcess.exitCode === null) {
      // Any response will do, because the files may limit the rate of requests.
      if (await send(`${url}/favicon.ico`).catch(() => undefined)) return await sendFirstChats(url, GLOBAL_TOKEN, routes);
      await setTimeout(POLL_MS);
    }
    return REJECTED;
  } finally {
    node.kill('SIGKILL');
    await node;
    const logs = join(home, '.local/var/log/aisbf');
    if (existsSync(logs)) cpSync(logs, join(folder, 'logs'), { recursive: true });
    rmSync(home, { recursive: true, force: true });
  }
}
