import { mkdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runChecksOnLab } from '../../packages/lab/src/api/diagnose/diagnose-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { ReusableLab } from '../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { snapshotOf } from '../corpus/snapshot.js';
import { cleanUpScript, SMALL_LAB, untilReady } from '../invent/small-lab.js';
import { Injector } from './injector.js';
import type { Lookalike } from './lookalike.js';
import { LOOKALIKES } from './registry.js';

const HELP = `Usage: npm run bench -- lookalikes [options] [part...]

inject each lookalike into a lab, prove it, diagnose the lab and keep the record

  part             only lookalikes whose names contain it

Options:
  --records <dir>  where the records go (default: reports/lookalikes)
  -h, --help       display help for command`;

const DEFAULT_OBSERVE_MS = 2000;

const say = (text: string): void => void process.stdout.write(`${text}\n`);

async function diagnoseWith(lab: Lab, lookalike: Lookalike, record: string): Promise<void> {
  await using injector = new Injector(lab);
  await lookalike.inject(injector, lab);
  const { inForce, seen } = await lookalike.prove(lab, injector.env);
  if (!inForce) throw new Error(`Failed to prove ${lookalike.name}: ${seen}. Please correct the fault.`);
  say(`proof: ${seen}`);
  await rm(record, { force: true });
  const { document } = await runChecksOnLab(
    { ...lab, env: injector.env },
    { record, observeMs: lookalike.observeMs ?? DEFAULT_OBSERVE_MS },
  );
  say(`exit code ${document.exitCode}`);
  // The last line of a snapshot lists the explained test cases, which the document does not hold.
  for (const finding of document.findings) say(snapshotOf(finding, []).slice(0, -1).join('\n'));
}

async function runLookalike(lab: Lab, lookalike: Lookalike, record: string): Promise<void> {
  const cleanUp = await cleanUpScript(lab);
  await diagnoseWith(lab, lookalike, record);
  await untilReady(lab);
  await Promise.all([lab.mysql.script(cleanUp), lab.redis.command('FLUSHALL')]);
}

/** @returns the exit code: 2 if a lookalike could not be run. The corpus judges the findings. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const options = { records: { type: 'string' }, help: { type: 'boolean', short: 'h' } } as const;
  const { values, positionals: parts } = parseArgs({ args: [...args], allowPositionals: true, options });
  if (values.help) {
    say(HELP);
    return 0;
  }
  const selected = LOOKALIKES.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)));
  if (selected.length === 0) {
    say(
      `Failed to select lookalikes: no name contains ${parts.join(' or ')}. Please take one from fixtures/corpus/lookalikes.wanted.yaml.`,
    );
    return 2;
  }
  const folder = resolve(values.records ?? join(root, 'reports', 'lookalikes'));
  await mkdir(folder, { recursive: true });
  await using labs = new ReusableLab(SMALL_LAB);
  let exitCode = 0;
  for (const lookalike of selected) {
    say(`\n## ${lookalike.name}\nresembles: ${lookalike.resembles}\ncause: ${lookalike.cause}`);
    try {
      await runLookalike(await labs.get(), lookalike, join(folder, `${lookalike.name}.ndjson`));
    } catch (error) {
      say(String(error));
      exitCode = 2;
      await labs.drop();
    }
  }
  return exitCode;
}
