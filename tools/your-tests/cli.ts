import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument, Command, Option } from 'commander';
import { sum } from 'es-toolkit';
import { execa } from 'execa';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aisbfFilesOf, PROVIDERS, SETUPS } from '../suite-cost/setups.js';

interface Options {
  readonly chats: readonly string[];
  readonly ms: number;
  readonly chatsPerMinute: number;
  readonly nodeKind: 'fake' | 'real';
}

/** Sends its chats one at a time. `SALT` keeps the cache from responding when it is run by hand, as the gate's marker does. */
const SUITE = `
const { OPENAI_BASE_URL, OPENAI_API_KEY, SALT = '' } = process.env;
const headers = { authorization: 'Bearer ' + OPENAI_API_KEY, 'content-type': 'application/json' };
for (let number = 1; number <= Number(process.argv[2]); number++) {
  const body = JSON.stringify({ model: 'rotation/shop', messages: [{ role: 'user', content: 'Question ' + number + SALT }] });
  const response = await fetch(OPENAI_BASE_URL + '/chat/completions', { method: 'POST', headers, body });
  if (!(await response.json()).choices) process.exit(1);
}
`;

async function costOf(lab: Lab, work: () => Promise<unknown>) {
  const countChats = async (): Promise<number> => sum(await Promise.all(PROVIDERS.map((id) => lab.upstreams.count(id))));
  const [earlierChats, startMs] = [await countChats(), performance.now()];
  await work();
  const seconds = (performance.now() - startMs) / 1000;
  return { seconds, text: `${(await countChats()) - earlierChats} chats in ${seconds.toFixed(1)} s` };
}

async function* compare({ chats: sizes, ms, chatsPerMinute, nodeKind }: Options, cwd: string, root: string): AsyncGenerator<string> {
  await using lab = await startLab({ engine: 'native', nodes: 3, nodeKind, config: cwd });
  for (const id of PROVIDERS) await lab.upstreams.behave(id, { kind: 'slow', ms });
  const cluster = {
    nodes: lab.nodes.map(({ url }) => url),
    entry: { url: lab.balancer.url },
    identities: [
      { id: 'ops', kind: 'global', token: `\${OPS}` },
      { username: 'admin', role: 'admin', token: `\${ADMIN}` },
    ],
    limits: { chatsPerMinute },
  };
  writeFileSync(join(cwd, 'aisbf-check.yaml'), JSON.stringify(cluster));
  writeFileSync(join(cwd, 'suite.mjs'), SUITE);
  const run = (env: Record<string, string>, ...args: readonly string[]) => execa(process.execPath, args, { cwd, env });
  const gate = [join(root, 'bin/aisbf-check.js'), 'gate', '--quick', '--allow', 'spends', '--', process.execPath];
  for (const chats of sizes) {
    const byHand = await costOf(lab, async () => {
      for (const { url } of [...lab.nodes, lab.balancer])
        await run(
          { OPENAI_BASE_URL: `${url}/api/u/admin`, OPENAI_API_KEY: lab.token('admin'), SALT: ` ${chats} ${url}` },
          'suite.mjs',
          chats,
        );
    });
    const gated = await costOf(lab, () => run({ OPS: lab.token('ops'), ADMIN: lab.token('admin') }, ...gate, 'suite.mjs', chats));
    yield `a suite of ${chats} chats: gate ${gated.text}, by hand ${byHand.text}, ${(gated.seconds / byHand.seconds).toFixed(1)} times as long`;
  }
}

/** Compares `gate --quick -- SUITE` with running that suite by hand, once for each node and for the balancer. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- your-tests')
    .addArgument(new Argument('[setup]', 'the members of the rotation').choices(['spare', 'turns']).default('spare'))
    .option('--chats <n...>', 'the chats of the suite', ['7', '70'])
    .option('--ms <n>', 'how long a provider takes', Number, 1000)
    .option('--chats-per-minute <n>', 'the pace in the cluster file', Number, 600)
    .addOption(new Option('--node-kind <kind>', 'the kind of the three nodes').choices(['fake', 'real']).default('fake'))
    .parse(args, { from: 'user' });
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-bench-'));
  try {
    const files = Object.entries(SETUPS).flatMap(([name, setup]) =>
      name === command.processedArgs[0] ? Object.entries(aisbfFilesOf(setup)) : [],
    );
    for (const [name, content] of files) writeFileSync(join(cwd, name), JSON.stringify(content));
    for await (const line of compare(command.opts<Options>(), cwd, root)) process.stdout.write(`${line}\n`);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  return 0;
}
