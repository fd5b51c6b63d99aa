import { readFileSync } from 'node:fs';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { packInto } from '../../support/tarballs.js';
import { anOrdinaryUser, type OrdinaryUser } from './ordinary-user.js';

const root = join(import.meta.dirname, '../../..');
const FAKE_README = 'packages/fake-aisbf/README.md';

/** Returns the first code block of a page that contains the text. */
function shown(page: string, text: string): string {
  const blocks = [...readFileSync(join(root, page), 'utf8').matchAll(/^```\w+\n(.*?)^```$/gms)];
  const code = blocks.find(([block]) => block.includes(text))?.[1];
  if (code === undefined) throw new Error(`Failed to find ${text} in ${page}: no code block has it. Please update this test.`);
  return code;
}

const LAB_TEST = `import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';

testWithLab({ nodes: 1, engine: 'native' })('the lab responds', async ({ lab }) => {
  expect((await fetch(lab.balancer.url)).status).toBe(200);
});`;

let lab: Lab;
let user: OrdinaryUser;

beforeAll(async () => {
  const script = [{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: {} } }];
  lab = await startLab({ nodes: 3, engine: 'native', script });
  user = await anOrdinaryUser(
    { OPS_TOKEN: lab.token('ops'), ADMIN_TOKEN: lab.token('admin') },
    { node: process.env['AISBF_CHECK_USER_NODE'] },
  );
  // The shell would silently take another Node.js if the user could not read this one.
  expect(await user.succeed('command -v node', user.home)).toBe(user.node);
  await packInto(user.home);
});

afterAll(async () => {
  await lab?.stop();
  await user?.[Symbol.asyncDispose]();
});

describe.each(['npm', 'pnpm'])('a user who is not root, with %s and the newest Vitest and msw', (manager) => {
  // Vitest's default of 5 s is too short on a machine that runs labs at the same time.
  const vitest = `${manager === 'npm' ? 'npx' : 'pnpm exec'} vitest run --reporter=tree --testTimeout=120000 --hookTimeout=120000`;
  let project: string;

  async function write(name: string, text: string): Promise<void> {
    await mkdir(dirname(join(project, name)), { recursive: true });
    await writeFile(join(project, name), text);
  }

  async function installWithNpm(): Promise<void> {
    const [pack, ...commands] = shown('README.md', 'npm install').trim().split('\n');
    // fresh-clone.test.ts runs this line.
    expect(pack).toBe('npm run pack -- ../cluster-tests/vendor');
    expect(await user.succeed(`${commands.join('\n')} msw openai`, project)).not.toMatch(/EBADENGINE|ERESOLVE/);
  }

  async function installWithPnpm(): Promise<void> {
    const isNode20 = (await user.succeed('node --version', project)).startsWith('v20.');
    const settings = shown('docs/reference/compatibility.md', '# pnpm-workspace.yaml');
    await write('package.json', '{ "type": "module" }');
    await write('pnpm-workspace.yaml', isNode20 ? settings.replace('{', '{ msw: false,') : settings);
    await user.own(project);
    const add = shown('docs/reference/compatibility.md', 'pnpm add').replace(
      'vitest',
      isNode20 ? 'vitest@4 msw@2 openai@6' : 'vitest msw openai',
    );
    await user.succeed(`npm install --global pnpm@latest\n${add}pnpm peers check`, project);
  }

  beforeAll(async () => {
    project = join(user.home, manager, 'cluster-tests');
    await cp(join(user.home, 'tarballs'), join(project, 'vendor'), { recursive: true });
    await write('src/port.test.ts', shown(FAKE_README, '```ts'));
    const blocked = `test('no other request gets out', () => expect(fetch('${lab.balancer.url}')).rejects.toThrow());`;
    await write('src/msw.test.ts', `${shown(FAKE_README, 'setupServer')}${blocked}`);
    await user.own(project);
    await (manager === 'npm' ? installWithNpm() : installWithPnpm());
  });

  test("README's spec gives the cluster's verdict, beside the project's own tests", async () => {
    const addresses = lab.nodes.map(({ url }) => url);
    await user.succeed(
      `npx --no-install aisbf-check init --suite --from ${addresses.join(' ')} --token-env OPS_TOKEN --user admin --user-token-env ADMIN_TOKEN && rm -f specs/*`,
      project,
    );
    const clusterFile = shown('README.md', '# aisbf-check.yaml').replace(/https?:[^"]+/g, () => addresses.shift() ?? '');
    await write('aisbf-check.yaml', observedBriefly(clusterFile));
    await write('specs/support-bot.yaml', shown('README.md', '# specs/support-bot.yaml'));

    {
      await using _fault = await lab.inject('node-on-sqlite', { on: 'aisbf-3' });
      const red = await user.shell(`${vitest} specs`, project);
      for (const line of shown('README.md', '× finding').trim().split('\n')) expect(red.output).toContain(line);
      expect(red.exitCode).toBe(1);
    }

    const green = await user.succeed(vitest, project);
    expect(green).toContain('✓ the bot looks up the order > on node-3');
    expect(green).toContain('✓ src/port.test.ts');
    expect(green).toContain('✓ no other request gets out');
  });

  test("the fake node's examples type-check, and print what they show", async () => {
    const options = '--noEmit --strict --skipLibCheck --module nodenext --target es2023 --lib es2023,dom,esnext.disposable'.split(' ');
    const tsc = [join(root, 'node_modules/typescript/bin/tsc'), ...options, 'src/port.test.ts', 'src/msw.test.ts'];
    expect(await execa(process.execPath, tsc, { cwd: project, reject: false })).toMatchObject({ stdout: '', exitCode: 0 });
    const code = shown(FAKE_README, '```js');
    await write('example.js', code);
    expect(code).toContain(`// ${await user.succeed('node example.js', project)}\n`);
    expect(await user.succeed('npx --no-install fake-aisbf --help', project)).toContain('Usage: fake-aisbf');
  });

  // A lab finds its files through links only with pnpm, so that case covers both.
  if (manager === 'pnpm') {
    test('a lab starts in a test, and names its engine', async () => {
      await write('src/lab.test.ts', LAB_TEST);
      expect(await user.succeed(`${vitest} src/lab.test.ts`, project)).toMatch(/^lab: .* native engine/m);
    });
  }
});
