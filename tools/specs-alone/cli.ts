import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runChecks } from 'aisbf-check';
import { Command } from 'commander';
import { countBy, isEqual, range } from 'es-toolkit';
import { z } from 'zod';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { faultTargets, knownFaults } from '../../packages/lab/src/faults/registry.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import { ReusableLab } from '../../packages/lab/src/score/reusable-lab.js';
import { labSpec } from '../../packages/lab/src/spec/lab-spec.js';
import { SPELLINGS, type Spelling, spelledWith, suspectsIn } from './spellings.js';

const say = (text: string): void => void process.stdout.write(`${text}\n`);

/** Each fault of a native lab at its first target. Those with long waits come last. */
const FAULTS = knownFaults
  .filter(({ engine }) => engine === undefined || engine === 'native')
  .toSorted((a, b) => Number(a.waits === true) - Number(b.waits === true))
  .flatMap((fault) => faultTargets(fault, labSpec({ nodes: 3 })).slice(0, 1));

type Fault = (typeof FAULTS)[number];

interface Options {
  readonly folder: string;
  readonly gate: typeof runChecks;
}

const outcomeSchema = z.object({
  exitCode: z.number(),
  findings: z.array(z.string()),
  suspects: z.array(z.string()).readonly(),
  /** Whether the suspects and the exit code are those that the catalogue states for the fault. */
  isAsExpected: z.boolean(),
});
type Outcome = z.infer<typeof outcomeSchema>;

function storedOutcome(folder: string, { id }: Fault, spelling: Spelling): Outcome | undefined {
  const path = join(folder, `${id}.${spelling}.json`);
  return existsSync(path) ? outcomeSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : undefined;
}

async function runGate(labs: ReusableLab, request: Fault, spelling: Spelling, { folder, gate }: Options): Promise<void> {
  const lab = await labs.get();
  const { fault, target } = findFault(request, lab.spec);
  const injected = fault.on(lab, target);
  await withFaults([injected], async () => {
    const cluster = join(lab.internals.warden.dir, 'spelled.yaml');
    const path = join(folder, `${fault.id}.${spelling}`);
    writeFileSync(cluster, spelledWith(spelling, lab.clusterFile), { mode: 0o600 });
    const { document } = await gate({ cluster, env: lab.env, record: `${path}.ndjson` });
    const findings = document.findings.map(({ id }) => id);
    const { exitCode } = document;
    const suspects = suspectsIn(document, lab.clusterFile);
    const expected = suspectsIn({ findings: [injected.expected] }, lab.clusterFile);
    const isAsExpected = findings.length > 0 && exitCode === injected.expected.exitCode && isEqual(suspects, expected);
    const outcome: Outcome = { exitCode, findings, suspects, isAsExpected };
    writeFileSync(`${path}.json`, JSON.stringify(outcome));
  });
}

async function runMissingGates(queue: Fault[], options: Options): Promise<void> {
  await using labs = new ReusableLab({ engine: 'native' });
  for (let fault = queue.shift(); fault !== undefined; fault = queue.shift()) {
    try {
      if (storedOutcome(options.folder, fault, 'specs') === undefined) await runGate(labs, fault, 'specs', options);
      if (gradeOf(options.folder, fault) === 'not run') await runGate(labs, fault, 'routes', options);
    } catch (error) {
      say(`${fault.id}: ${error}`);
      await labs.drop();
    }
  }
}

/** If specs alone give the catalogue's own suspects, routes can do no better, so that gate is saved. */
function gradeOf(folder: string, fault: Fault) {
  const [withRoutes, withSpecs] = SPELLINGS.map((spelling) => storedOutcome(folder, fault, spelling));
  if (withSpecs?.isAsExpected) return 'same suspects';
  if (withRoutes === undefined || withSpecs === undefined) return 'not run';
  if (withRoutes.findings.length === 0) return 'not found with routes';
  if (withSpecs.findings.length === 0 || (withRoutes.exitCode === 1 && withSpecs.exitCode !== 1)) return 'missed';
  return isEqual(withRoutes.suspects, withSpecs.suspects) ? 'same suspects' : 'other suspects';
}

/** Runs a full gate for each fault, with routes and with specs alone. A gate whose outcome is already in the folder does not run again. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- specs-alone')
    .argument('[part...]', 'only faults whose ids contain it')
    .option('--records <dir>', 'where the records and outcomes are', join('reports', 'specs-alone'))
    .option('--jobs <n>', 'labs at once; 0 only counts the stored outcomes', Number, 1)
    .option('--checkout <dir>', 'run the gates of this built checkout')
    .parse(args, { from: 'user' });
  const { records, jobs, checkout } = command.opts<{ records: string; jobs: number; checkout?: string }>();
  const folder = resolve(root, records);
  const product: { runChecks: typeof runChecks } =
    checkout === undefined ? { runChecks } : await import(pathToFileURL(resolve(checkout, 'packages/aisbf-check/dist/index.js')).href);
  const faults = FAULTS.filter(({ id }) => command.args.length === 0 || command.args.some((part) => id.includes(part)));
  mkdirSync(folder, { recursive: true });
  const queue = [...faults];
  await Promise.all(range(jobs).map(() => runMissingGates(queue, { folder, gate: product.runChecks })));
  const grades = faults.map((fault) => {
    const [withRoutes, withSpecs] = SPELLINGS.map((spelling) => storedOutcome(folder, fault, spelling));
    const grade = gradeOf(folder, fault);
    if (grade !== 'same suspects' && grade !== 'not run')
      say(`${fault.id}: ${grade}\n  routes ${JSON.stringify(withRoutes)}\n  specs  ${JSON.stringify(withSpecs)}`);
    return grade;
  });
  for (const [grade, count] of Object.entries(countBy(grades, (one) => one))) say(`${count} ${grade}`);
  if (grades.includes('not run')) return 2;
  return Number(grades.includes('missed') || grades.includes('other suspects'));
}
