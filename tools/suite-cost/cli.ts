import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument, Command, Option } from 'commander';
import { range, sum } from 'es-toolkit';
import { DEFAULT_CHATS_PER_MINUTE } from '../../packages/aisbf-check/src/cluster-file/chats-per-minute.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { QUESTION, RIGHT_REPLY, specsOn } from '../sim/harm/scenario.js';
import { ENTRIES, type Entry } from './entries.js';
import { aisbfFilesOf, PROVIDERS, SETUPS, type Setup } from './setups.js';

const ROUTE = 'rotation/shop';

interface Options {
  readonly specs: readonly string[];
  readonly ms: number;
  readonly chatsPerMinute: number;
  readonly nodeKind: 'fake' | 'real';
  readonly entry: readonly Entry[];
  readonly checkout: readonly string[];
}

async function costOf(lab: Lab, work: () => Promise<unknown>) {
  const countCalls = async (): Promise<number> => sum(await Promise.all(PROVIDERS.map((id) => lab.upstreams.count(id))));
  const earlierCalls = await countCalls();
  const startMs = performance.now();
  await work();
  const seconds = (performance.now() - startMs) / 1000;
  return { seconds, text: `${(await countCalls()) - earlierCalls} calls in ${seconds.toFixed(1)} s` };
}

/** Sends one chat for each spec, one at a time. Each prompt is new, as those of a gate are, so that no cache responds. */
async function sendPlainly(lab: Lab, url: string, { chat }: Setup, specs: number): Promise<void> {
  const headers = { authorization: `Bearer ${lab.token('admin')}`, 'content-type': 'application/json' };
  for (const number of range(specs)) {
    const body = JSON.stringify({
      model: ROUTE,
      messages: [{ role: 'user', content: `${QUESTION} ${number} of ${specs} at ${url}` }],
      ...chat,
    });
    const response = await fetch(`${url}/api/u/admin/chat/completions`, { method: 'POST', headers, body });
    const text = await response.text();
    if (!response.ok)
      throw new Error(`Failed to time the plain client: ${url} returned ${response.status}. Please read the response: ${text}`);
  }
}

function clusterFileOf(lab: Lab, { hasBalancer, hasGlobalToken, chat }: Setup, specs: number, chatsPerMinute: number): object {
  const admin = { username: 'admin', role: 'admin', token: `\${ADMIN}` };
  return {
    nodes: lab.nodes.map(({ url }) => url),
    ...(hasBalancer !== false && { entry: { url: lab.balancer.url } }),
    identities: hasGlobalToken === false ? [admin] : [{ id: 'ops', kind: 'global', token: `\${OPS}` }, admin],
    specs: specsOn(ROUTE, specs, { as: 'admin' }, chat),
    require: ['specs'],
    ...(chatsPerMinute > 0 && { limits: { chatsPerMinute } }),
  };
}

async function* compare(
  setup: Setup,
  { specs: sizes, ms, chatsPerMinute, nodeKind, entry: entries, checkout: checkouts }: Options,
  cwd: string,
): AsyncGenerator<string> {
  for (const [name, content] of Object.entries(aisbfFilesOf(setup))) writeFileSync(join(cwd, name), JSON.stringify(content));
  await using lab = await startLab({ engine: 'native', nodes: 3, nodeKind, config: cwd });
  await lab.upstreams.script([{ when: { contains: QUESTION }, text: RIGHT_REPLY }]);
  for (const id of PROVIDERS) await lab.upstreams.behave(id, { kind: 'slow', ms });
  const env = { OPS: lab.token('ops'), ADMIN: lab.token('admin') };
  const targets = setup.hasBalancer === false ? lab.nodes : [...lab.nodes, lab.balancer];
  for (const specs of sizes.map(Number)) {
    writeFileSync(join(cwd, 'aisbf-check.yaml'), JSON.stringify(clusterFileOf(lab, setup, specs, chatsPerMinute)));
    const plain = await costOf(lab, () => Promise.all(targets.map(({ url }) => sendPlainly(lab, url, setup, specs))));
    for (const entry of entries)
      for (const checkout of checkouts) {
        const run = await costOf(lab, () => ENTRIES[entry](checkout, { cwd, env }));
        const origin = checkouts.length === 1 ? '' : ` of ${checkout}`;
        const ratio = (run.seconds / plain.seconds).toFixed(1);
        yield `${specs} specs: ${entry}${origin} ${run.text}, plain client ${plain.text}, ${ratio} times as long`;
      }
  }
}

/** Compares a green quick run with a client that sends each spec's chat once to each node and to the balancer. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- suite-cost')
    .addArgument(new Argument('[setups...]', 'all by default').choices(Object.keys(SETUPS)))
    .option('--specs <n...>', 'chat specs', ['20'])
    .option('--ms <n>', 'how long a provider takes', Number, 1000)
    .option('--chats-per-minute <n>', 'the pace in the cluster file, or 0 for none', Number, DEFAULT_CHATS_PER_MINUTE)
    .addOption(new Option('--node-kind <kind>', 'the kind of the three nodes').choices(['fake', 'real']).default('fake'))
    .addOption(new Option('--entry <name...>', 'what runs the specs').choices(Object.keys(ENTRIES)).default(['gate']))
    .option('--checkout <folder...>', 'the built checkouts that are measured', [root])
    .parse(args, { from: 'user' });
  const chosen = Object.entries(SETUPS).filter(([name]) => command.args.length === 0 || command.args.includes(name));
  for (const [name, setup] of chosen) {
    const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-bench-'));
    try {
      for await (const line of compare(setup, command.opts<Options>(), cwd)) process.stdout.write(`${name}, ${line}\n`);
    } finally {
      rmSync(cwd, { recursive: true, force: true });
    }
  }
  return 0;
}
