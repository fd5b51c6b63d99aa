import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Lab } from 'aisbf-check/lab';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { z } from 'zod';

/** This is README's, but Vitest loads the linked package as it would load an installed one. */
const VITEST_CONFIG = `import { aisbfCheck } from 'aisbf-check/vitest';
export default { plugins: [aisbfCheck({ allow: ['spends'], checks: 'all' })], test: { server: { deps: { external: [/dist/] } } } };`;

const COMMAND_TIMEOUT_MS = 400_000;

const alertSchema = z.object({ kind: z.string(), fingerprint: z.string() });
export type Alert = z.infer<typeof alertSchema>;

/** A printed `mysql` leaves its options to the reader. Without them, it would connect to a server of this machine. */
function mysqlFunction(lab: Lab): string {
  const { hostname, port, username, password, pathname } = new URL(lab.env['AISBF_MYSQL_URL'] ?? '');
  const options = `--no-defaults --protocol=tcp --skip-ssl --connect-timeout=10 -h ${hostname} -P ${port} -u ${username} -D ${pathname.slice(1)}`;
  return `mysql() { MYSQL_PWD='${decodeURIComponent(password)}' timeout 20 mariadb ${options} "$@"; }`;
}

/** Makes a user's project folder, with the packages of a built checkout and a webhook that collects alerts. */
export async function openProject(lab: Lab, checkout: string) {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-incident-'));
  const programs = join(folder, 'node_modules/.bin');
  await mkdir(programs, { recursive: true });
  await mkdir(join(folder, 'specs'));
  for (const name of ['aisbf-check', 'aisbf-check-lab', 'vitest'])
    await symlink(join(checkout, 'node_modules', name), join(folder, 'node_modules', name));
  await symlink(join(checkout, 'packages/aisbf-check/bin/aisbf-check.js'), join(programs, 'aisbf-check'));
  await symlink(join(checkout, 'node_modules/vitest/vitest.mjs'), join(programs, 'vitest'));
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
  await writeFile(join(folder, 'vitest.config.ts'), VITEST_CONFIG);

  const alerts: Alert[] = [];
  const webhook = createServer(async (request, response) => {
    alerts.push(alertSchema.parse(await json(request)));
    response.end();
  });
  await once(webhook.listen(0, '127.0.0.1'), 'listening');
  const { port } = z.object({ port: z.number() }).parse(webhook.address());
  const env = {
    PATH: [programs, process.env['PATH']].join(delimiter),
    HOME: process.env['HOME'] ?? folder,
    NO_COLOR: '1',
    WEBHOOK: `http://127.0.0.1:${port}`,
    // A lab uses no engine on another machine, so `reproduce` starts local processes.
    DOCKER_HOST: 'ssh://nowhere.invalid',
  };

  return {
    write: (file: string, content: unknown) => writeFile(join(folder, file), stringify(content)),
    async shell(line: string) {
      const { exitCode, all, durationMs } = await execa('bash', ['-c', `${mysqlFunction(lab)}\n${line}`], {
        cwd: folder,
        env: { ...lab.env, ...env },
        extendEnv: false,
        stdin: 'ignore',
        reject: false,
        all: true,
        timeout: COMMAND_TIMEOUT_MS,
      });
      return { line, exitCode, output: all, durationMs, alerts: alerts.splice(0) };
    },
    async [Symbol.asyncDispose]() {
      webhook.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

export type Shell = Awaited<ReturnType<typeof openProject>>['shell'];
export type Executed = Awaited<ReturnType<Shell>>;
