// `npm run image [-- --tag NAME] [--base IMAGE] [--cpu x64|arm64]`: the container image of aisbf-check, of this clone's packages.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { spawnNpm } from './npm.mjs';
import { pack } from './pack.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const { version, devDependencies } = JSON.parse(readFileSync(join(root, 'packages/aisbf-check/package.json'), 'utf8'));
const { values } = parseArgs({
  options: {
    tag: { type: 'string', default: `aisbf-check:${version}` },
    base: { type: 'string' },
    cpu: { type: 'string', default: process.arch },
  },
});

function run(program, words, cwd) {
  const options = { cwd, stdio: ['ignore', 2, 2] };
  const { status, error } = program === 'npm' ? spawnNpm(words, options) : spawnSync(program, words, options);
  if (status === 0) return;
  const why = error === undefined ? `${program} ended with an error, see above` : `${program} cannot be started (${error.code})`;
  process.stderr.write(`Failed to make the image ${values.tag}: ${why}. Please correct it and run npm run image again.\n`);
  process.exit(1);
}

const context = mkdtempSync(join(tmpdir(), 'aisbf-check-image-'));
process.on('exit', () => rmSync(context, { recursive: true, force: true }));
cpSync(join(root, 'docker/aisbf-check'), context, { recursive: true });
writeFileSync(join(context, 'package.json'), '{ "private": true }');
const packages = ['aisbf-check', 'nightly'].map((name) => pack(name, context).tarball);
// Whatever this machine is, the image is Linux.
const target = ['--os=linux', '--libc=glibc', `--cpu=${values.cpu}`];
const quiet = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
run('npm', ['install', ...target, ...quiet, ...packages, `vitest@${devDependencies.vitest}`], context);
const base = values.base === undefined ? [] : ['--build-arg', `BASE=${values.base}`];
const platform = values.cpu === process.arch ? [] : ['--platform', `linux/${values.cpu === 'x64' ? 'amd64' : values.cpu}`];
const label = ['--label', `org.opencontainers.image.version=${version}`];
run('docker', ['build', '--tag', values.tag, ...label, ...base, ...platform, '.'], context);
process.stdout.write(`${values.tag}\n`);
