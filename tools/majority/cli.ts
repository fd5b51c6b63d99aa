import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runChecksOnLab } from '../../packages/lab/src/score/diagnose-lab.js';
import { ReusableLab } from '../../packages/lab/src/score/reusable-lab.js';
import { judgeText } from '../corpus/judge-text.js';
import { faultsOf } from '../corpus/new-records.js';
import { SMALL_LAB } from '../invent/small-lab.js';
import { CASES, type Case } from './cases.js';

const HELP = `Usage: npm run bench -- majority [options] [part...]

inject each node fault into 2 of 3 nodes, and each provider fault into every
second call; a case that has a record already is only judged again

  part             only cases whose names contain it

Options:
  --records <dir>  where the records are (default: reports/majority)
  -h, --help       display help for command`;

const OBSERVE_MS = 2000;
/** Some faults need a user with a provider of her own. */
const LAB = {
  ...SMALL_LAB,
  identities: ['ops', 'admin', 'probe', 'alice'],
  routes: ['direct-alpha', 'direct-beta', 'direct-gamma', 'support-private', 'alice-own'],
};

const say = (text: string): void => void process.stdout.write(`${text}\n`);

async function record(labs: ReusableLab, { name, run }: Case, folder: string): Promise<void> {
  const lab = await labs.get();
  await run(lab, async (truth) => {
    await runChecksOnLab(lab, { record: join(folder, `${name}.ndjson`), observeMs: OBSERVE_MS });
    await writeFile(join(folder, `${name}.expected.json`), JSON.stringify(truth, null, 2));
  });
  // A cooldown would outlast its case.
  await lab.redis.command('FLUSHALL');
}

/** @returns the exit code: 2 if a case could not be run, and 1 if one was judged wrongly */
export async function main(args: readonly string[], root: string): Promise<number> {
  const options = { records: { type: 'string' }, help: { type: 'boolean', short: 'h' } } as const;
  const { values, positionals: parts } = parseArgs({ args: [...args], allowPositionals: true, options });
  if (values.help) {
    say(HELP);
    return 0;
  }
  const folder = resolve(values.records ?? join(root, 'reports', 'majority'));
  await mkdir(folder, { recursive: true });
  await using labs = new ReusableLab(LAB);
  const counts = { right: 0, wrong: 0, notRun: 0 };
  for (const one of CASES.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)))) {
    try {
      if (!(await readdir(folder)).includes(`${one.name}.expected.json`)) await record(labs, one, folder);
    } catch (error) {
      say(`--    ${one.name}: ${error}`);
      counts.notRun += 1;
      await labs.drop();
      continue;
    }
    const text = await readFile(join(folder, `${one.name}.ndjson`), 'utf8');
    const { says, wrong } = judgeText(text, faultsOf(folder, one.name, await readdir(folder)));
    say([`${wrong.length === 0 ? 'ok   ' : 'WRONG'} ${one.name}`, ...says, ...wrong].join('\n        '));
    counts[wrong.length === 0 ? 'right' : 'wrong'] += 1;
  }
  say(`${counts.right} of ${counts.right + counts.wrong} right, ${counts.notRun} could not be run`);
  return counts.notRun > 0 ? 2 : Math.min(1, counts.wrong);
}
