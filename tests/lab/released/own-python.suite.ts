import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DEFAULT_RELEASE, releaseBefore } from '../../../packages/fake-aisbf/src/releases.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { cacheFolder } from '../../../packages/lab/src/components/nodes/released/cache-folder.js';
import { ownBuild } from '../../../packages/lab/src/components/nodes/released/installation.js';
import { places, requirementsFile } from '../../../packages/lab/src/components/nodes/released/places.js';
import { planDrill } from '../../../packages/lab/src/uses/drill/plan.js';
import { provider, rotation } from '../../support/team-labs.js';

const BIN = join(import.meta.dirname, '../../../packages/aisbf-check/bin/aisbf-check.js');
const OTHER_RELEASE = releaseBefore(DEFAULT_RELEASE);
const SPEC = '{ name: greets, as: ops, chat: { model: "rotation:support", prompt: Good day } }';

let folder: string;
let python: string;
const path = (...names: readonly string[]): string => join(folder, ...names);

/** Makes a virtual environment that sees the packages in these folders, and returns its Python. */
async function environmentWith(name: string, packages: readonly string[]): Promise<string> {
  await execa(places().python, ['-m', 'venv', '--without-pip', path(name)]);
  await writeFile(path(name, 'lib', `python${places().pythonVersion}`, 'site-packages', 'team.pth'), packages.join('\n'));
  return path(name, 'bin', 'python');
}

/** The command gets a cache without any release, so it can run only the AISBF of the environment. */
const run = (words: readonly string[], env = {}) =>
  execa(process.execPath, [BIN, ...words], { cwd: folder, env: { XDG_CACHE_HOME: path('cache'), ...env }, reject: false, all: true });

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'own-python-'));
  python = await environmentWith('.venv', [places().release(DEFAULT_RELEASE), places().packages]);
  await mkdir(path('cache', 'aisbf-check'), { recursive: true });
  // MariaDB and Redis are in the lab's cache on a machine that does not have them itself.
  await symlink(join(cacheFolder(), 'programs'), path('cache', 'aisbf-check', 'programs'));
  await mkdir(path('aisbf'));
  await writeFile(path('aisbf', 'providers.json'), JSON.stringify({ providers: provider('main') }));
  await writeFile(path('aisbf', 'rotations.json'), JSON.stringify({ rotations: rotation('sales', { main: 1 }) }));
});

afterAll(() => rm(folder, { recursive: true, force: true }));

test('lab runs the AISBF of the environment behind its proxy, and leaves nothing of it in the cache', async () => {
  const chat = JSON.stringify({ model: 'rotation/sales', messages: [{ role: 'user', content: 'hi' }] });
  const curl = `curl -si "$BALANCER/api/v1/chat/completions" --oauth2-bearer "$AISBF_TOKEN_OPS" -H content-type:application/json -d '${chat}'`;
  const result = await run(['lab', '--python', '.venv/bin/python', '--nodes', '1', '--config', 'aisbf', '--', 'sh', '-c', curl]);
  expect(result.exitCode, result.all).toBe(0);
  expect(result.stderr).toContain(`The nodes run AISBF ${DEFAULT_RELEASE} from ${places().share(DEFAULT_RELEASE)}.`);
  expect(result.stderr).toContain('Starting 1 node (real');
  expect(result.stdout).toContain('hello from main');
  expect(await readdir(path('cache', 'aisbf-check'))).toEqual(['compiled', 'programs']);
});

test('reproduce runs that AISBF instead of the recorded release, and writes a test that does so too', async () => {
  {
    await using cluster = await startLab({ nodes: 1, engine: 'native', config: path('aisbf'), release: OTHER_RELEASE });
    await writeFile(path('aisbf-check.yaml'), `${cluster.clusterFile}specs: [${SPEC}]\n`);
    const diagnosed = await run(['diagnose', '--spec', 'greets', '--record', 'run.ndjson'], cluster.env);
    expect(diagnosed.exitCode, diagnosed.all).toBe(1);
  }
  const result = await run(['reproduce', 'run.ndjson', '--config', 'aisbf', '--python', python, '--out', 'repro']);
  expect(result.exitCode, result.all).toBe(0);
  expect(result.stderr).toContain(`The record is of AISBF ${OTHER_RELEASE}, but --python has ${DEFAULT_RELEASE}.`);
  expect(result.stderr).toContain(`The nodes run AISBF ${DEFAULT_RELEASE}`);
  expect(result.stdout).toContain(`--python ${python} --from repro`);
  expect(await readFile(path('repro', 'regression.test.ts'), 'utf8')).toContain("python: '.venv/bin/python',");
});

test('a drill takes its nodes and its release from the environment, not from the cluster file', async () => {
  const cluster = { release: OTHER_RELEASE, nodes: ['http://node.invalid'], routes: [{ id: 'sales', model: 'rotation/sales' }] };
  await writeFile(path('drill.yaml'), JSON.stringify({ ...cluster, identities: [{ id: 'ops', kind: 'global', token: `\${OPS}` }] }));
  const { lab, labOptions } = await planDrill({ config: path('aisbf'), cluster: path('drill.yaml'), python });
  expect(lab.release).toBe(DEFAULT_RELEASE);
  expect(labOptions).toMatchObject({ python, nodeKind: 'real', engine: 'native' });
});

test('the folder of an environment stands for its Python', () => {
  expect(ownBuild(path('.venv'))).toEqual({ python, release: DEFAULT_RELEASE, folder: places().share(DEFAULT_RELEASE) });
});

test('an editable install runs from its checkout, and is not imported to read its version', async () => {
  await mkdir(path('checkout', 'aisbf'), { recursive: true });
  for (const name of ['main.py', 'pyproject.toml']) await writeFile(path('checkout', name), '');
  const source = `open(${JSON.stringify(path('imported'))}, "w")\n__version__ = "1.2.3.dev4"\n`;
  await writeFile(path('checkout', 'aisbf', '__init__.py'), source);
  const editable = await environmentWith('editable', [path('checkout'), places().packages]);
  expect(ownBuild(editable)).toMatchObject({ release: '1.2.3', folder: path('checkout') });
  expect(existsSync(path('imported'))).toBe(false);
});

test.each([['lab'], ['drill', '--config', 'aisbf'], ['reproduce', 'run.ndjson']])('%s refuses a Python without AISBF', async (...words) => {
  // The team's folder `aisbf` in the working directory must not pass for the package.
  const { exitCode, stderr } = await run([...words, '--python', places().python]);
  expect(stderr).toMatch(/Failed to find AISBF with .*: it has no package aisbf\. Please name the Python/);
  expect(exitCode).toBe(64);
});

test('an environment without the dependencies of AISBF is refused, with the command that installs them', async () => {
  const bare = await environmentWith('bare env', [places().release(DEFAULT_RELEASE)]);
  const { exitCode, stderr } = await run(['lab', '--python', bare, '--config', 'aisbf']);
  expect(stderr).toContain('the environment lacks fastapi and pydantic');
  expect(stderr).toContain(`'${bare}' -m ensurepip && '${bare}' -m pip install --no-deps -r `);
  expect(stderr).toContain(requirementsFile());
  expect(exitCode).toBe(64);
});

test.each([
  [{ python: 'no-such-python' }, /no-such-python: it is not a Python that runs/],
  [{ nodeKind: 'fake' }, /--python runs AISBF itself, not fake nodes/],
  [{ engine: 'docker' }, /--python runs local processes/],
  [{ containers: { cache: 'valkey' } }, /--python runs local processes/],
  [{ release: OTHER_RELEASE }, `--python has AISBF ${DEFAULT_RELEASE}, not the release ${OTHER_RELEASE}`],
  [{ variation: `release-${OTHER_RELEASE}` }, `not the release ${OTHER_RELEASE}`],
] as const)('startLab refuses %o before anything starts', async (options, message) => {
  await expect(startLab({ python, ...options })).rejects.toThrow(message);
});
