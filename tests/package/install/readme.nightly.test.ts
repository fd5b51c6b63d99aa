import { cp, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { shown } from '../../support/shown.js';
import { packInto } from '../../support/tarballs.js';
import { installNewestTools, type NewestTools } from './newest-tools.js';
import { anOrdinaryUser, type OrdinaryUser } from './ordinary-user.js';

const root = join(import.meta.dirname, '../../..');
const FAKE_README = 'packages/fake-aisbf/README.md';

const GATE = 'npx --no-install aisbf-check gate --quick --allow spends';

const LAB_TEST = `import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect } from 'vitest';

testWithLab({ nodes: 1, engine: 'native' })('the lab responds', async ({ lab }) => {
  expect((await fetch(lab.balancer.url)).status).toBe(200);
});`;

const STALL_TEST = `
test('a time-out ends a stalled stream', async () => {
  node.script([{ text: 'Five years in all.', stallAfterChunks: 2 }]);
  const timeout = new AbortController();
  const chat = { model: 'beta/chat-model', messages: [{ role: 'user' as const, content: 'Hello' }] };
  const stream = await new OpenAI(node.clientOptions()).chat.completions.create({ ...chat, stream: true }, { signal: timeout.signal });
  let text = '';
  for await (const { choices } of stream) {
    text += choices[0]?.delta.content;
    if (text.includes('years')) setTimeout(() => timeout.abort(), 200);
  }
  expect(text).toBe('Five years ');
});`;

let lab: Lab;
let user: OrdinaryUser;
let newest: NewestTools | undefined;

beforeAll(async () => {
  const script = [{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: {} } }];
  lab = await startLab({ nodes: 3, engine: 'native', script });
  const chosenNode = process.env['AISBF_CHECK_USER_NODE'];
  if (chosenNode === undefined) newest = await installNewestTools();
  user = await anOrdinaryUser(
    { OPS_TOKEN: lab.token('ops'), ADMIN_TOKEN: lab.token('admin') },
    { node: newest?.node ?? String(chosenNode) },
  );
  // The shell would silently take another Node.js if the user could not read this one.
  expect(await user.succeed('command -v node', user.home)).toBe(user.node);
  await (newest?.pack(join(user.home, 'tarballs')) ?? packInto(user.home));
});

afterAll(async () => {
  await lab?.stop();
  await user?.[Symbol.asyncDispose]();
  await newest?.[Symbol.asyncDispose]();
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
    const settings = shown('docs/reference/compatibility.md', '# pnpm-workspace.yaml');
    await write('package.json', '{ "type": "module" }');
    await write('pnpm-workspace.yaml', settings);
    await user.own(project);
    const add = shown('docs/reference/compatibility.md', 'pnpm add').replace('vitest', 'vitest msw openai');
    await user.succeed(`npm install --global pnpm@latest\n${add}pnpm peers check`, project);
  }

  beforeAll(async () => {
    project = join(user.home, manager, 'cluster-tests');
    await cp(join(user.home, 'tarballs'), join(project, 'vendor'), { recursive: true });
    await write('src/port.test.ts', shown(FAKE_README, '```ts'));
    const blocked = `test('no other request gets out', () => expect(fetch('${lab.balancer.url}')).rejects.toThrow());`;
    await write('src/msw.test.ts', `${shown(FAKE_README, 'setupServer')}${blocked}${STALL_TEST}`);
    await user.own(project);
    await (manager === 'npm' ? installWithNpm() : installWithPnpm());
    const programs = ['node', manager].map((name) => `${name} $(${name} --version)`);
    const packages = ['vitest', 'msw', 'openai'].map(
      (name) => `${name} $(node -p "require('./node_modules/${name}/package.json').version")`,
    );
    process.stdout.write(`Installed: ${await user.succeed(`echo "${[...programs, ...packages].join(', ')}"`, project)}\n`);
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
      expect((await user.shell(GATE, project)).exitCode).toBe(1);
    }

    expect(await user.succeed(GATE, project)).toMatch(/^PASS /m);
    const green = await user.succeed(vitest, project);
    expect(green).toContain('✓ the bot looks up the order > on node-3');
    expect(green).toContain('✓ src/port.test.ts');
    expect(green).toContain('✓ no other request gets out');
  });

  test("the fake node's examples type-check, and print what they show", async () => {
    const options = '--noEmit --strict --skipLibCheck --module nodenext --target es2026 --lib es2026,dom,esnext.disposable'.split(' ');
    const tsc = [join(root, 'node_modules/typescript/bin/tsc'), ...options, 'src/port.test.ts', 'src/msw.test.ts'];
    expect(await execa(process.execPath, tsc, { cwd: project, reject: false })).toMatchObject({ stdout: '', exitCode: 0 });
    const code = shown(FAKE_README, '```js');
    await write('example.js', code);
    expect(code).toContain(`// ${await user.succeed('node example.js', project)}\n`);
    expect(await user.succeed('npx --no-install fake-aisbf --help', project)).toContain('Usage: fake-aisbf');
  });

  if (manager === 'npm') {
    test('a lab works beside msw', async () => {
      await cp(join(root, 'tests/lab/beside-msw.test.ts'), join(project, 'src/beside-msw.test.ts'));
      expect(await user.succeed(`${vitest} src/beside-msw.test.ts`, project)).toContain('2 passed');
    });
  }

  // A lab finds its files through links only with pnpm.
  if (manager === 'pnpm') {
    test('a lab starts in a test, and names its engine', async () => {
      await write('src/lab.test.ts', LAB_TEST);
      expect(await user.succeed(`${vitest} src/lab.test.ts`, project)).toMatch(/^lab: .* native engine/m);
    });
  }
});
