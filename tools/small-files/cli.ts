import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { allChecks, assessOnItsDay, type Finding, runChecks } from 'aisbf-check';
import { Command } from 'commander';
import { countBy, isSubset, range } from 'es-toolkit';
import { recordOf } from '../../packages/aisbf-check/src/record/reader.js';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import { componentsOf } from '../../packages/lab/src/score/judge-component.js';
import { ReusableLab } from '../../packages/lab/src/score/reusable-lab.js';
import { faultsOf } from '../corpus/new-records.js';
import { eventsIn } from '../corpus/pack.js';
import { forgetFailures } from '../invent/small-lab.js';
import { FAULTS, FILES, type SmallFile, textOf } from './cases.js';

const say = (text: string): void => void process.stdout.write(`${text}\n`);

const recordName = (fault: string, file: string): string => `${fault.replace(':', '@').replace('/', '+')}-with-${file}`;

async function record(labs: ReusableLab, name: string, files: readonly SmallFile[], folder: string): Promise<void> {
  const lab = await labs.get();
  const { fault, target } = findFault(name, lab.spec);
  const injected = fault.on(lab, target);
  await withFaults([injected], async () => {
    for (const file of files) {
      const cluster = join(lab.internals.warden.dir, 'small.yaml');
      const path = join(folder, recordName(name, file.name));
      writeFileSync(cluster, textOf(file, lab.clusterFile), { mode: 0o600 });
      await runChecks({ cluster, env: lab.env, quick: true, record: `${path}.ndjson` });
      writeFileSync(`${path}.expected.json`, JSON.stringify({ id: fault.id, expected: injected.expected }));
    }
  });
  await lab.redis.command('FLUSHALL');
  for (const provider of ['alpha', 'beta', 'gamma']) await forgetFailures(lab, provider);
}

async function recordMissing(queue: string[], folder: string): Promise<void> {
  await using labs = new ReusableLab({ engine: 'native' });
  for (let fault = queue.shift(); fault !== undefined; fault = queue.shift()) {
    const files = FILES.filter(({ name }) => !existsSync(join(folder, `${recordName(fault, name)}.expected.json`)));
    // The failed calls of one run would put a provider into cooldown for the next.
    const batches = fault.includes('provider') ? files.map((file) => [file]) : [files];
    try {
      for (const batch of batches) if (batch.length > 0) await record(labs, fault, batch, folder);
    } catch (error) {
      say(`not run ${fault}: ${error}`);
      await labs.drop();
    }
  }
}

interface Judged {
  /** With `alternative`, the faulty component is only offered as one. With `quiet`, the gate passed without a finding. */
  readonly grade: 'right' | 'alternative' | 'unnamed' | 'innocent' | 'quiet' | 'not run';
  readonly cause: string;
  readonly text: string;
}

/** These findings say what fails, and name no cause. */
const WITHOUT_CAUSE = ['spec-fails', 'everything-fails', 'every-chat-fails', 'unattributed', 'coverage-too-small'];

/** A route has another id in each file. */
const withoutRouteId = (component: string): string => component.replace(/^route .*/, 'route');

const named = (suspects: Finding['culprits'], { layer }: Finding): readonly string[] => componentsOf(suspects, layer).map(withoutRouteId);

function judge(folder: string, name: string): Judged {
  if (!existsSync(join(folder, `${name}.expected.json`))) return { grade: 'not run', cause: '', text: '' };
  const { document } = assessOnItsDay(recordOf(eventsIn(readFileSync(join(folder, `${name}.ndjson`), 'utf8'))), allChecks);
  const findings = document.findings.filter(({ id }) => !WITHOUT_CAUSE.includes(id));
  const faulty = faultsOf(folder, name, readdirSync(folder)).flatMap(({ components }) => components.map(withoutRouteId));
  const wrong = findings.filter((finding) => !isSubset(faulty, named(finding.culprits, finding)));
  const offersFault = (finding: Finding): boolean => finding.rivals.some((rival) => isSubset(faulty, named(rival, finding)));
  const gradeOf = (): Judged['grade'] => {
    if (wrong.length > 0) return wrong.every(offersFault) ? 'alternative' : 'innocent';
    if (findings.length > 0) return 'right';
    return document.exitCode === 0 ? 'quiet' : 'unnamed';
  };
  const cause = findings
    .map((finding) => `${finding.id} [${named(finding.culprits, finding)}]`)
    .toSorted()
    .join();
  return {
    grade: gradeOf(),
    cause,
    text: `exit ${document.exitCode}: ${document.findings.map(({ title }) => title).join(' | ')} (${cause})`,
  };
}

function compare(ofSpec: Judged | undefined, ofRoute: Judged): string {
  if (ofSpec === undefined || ofRoute.grade === 'not run') return ofRoute.grade;
  if (ofSpec.cause === ofRoute.cause) return 'same cause';
  return [ofSpec.grade, ofRoute.grade].includes('quiet') ? 'met by one' : 'other cause';
}

/** Judges the lab's faults with `gate --quick` and small cluster files. A run that has a record already is only judged again. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('npm run bench -- small-files')
    .argument('[part...]', 'only faults whose names contain it')
    .option('--records <dir>', 'where the records are', join('reports', 'small-files'))
    .option('--jobs <n>', 'labs at once; 0 only judges the records', Number, 1)
    .parse(args, { from: 'user' });
  const { records, jobs } = command.opts<{ records: string; jobs: number }>();
  const folder = resolve(root, records);
  const faults = FAULTS.filter((fault) => command.args.length === 0 || command.args.some((part) => fault.includes(part)));
  mkdirSync(folder, { recursive: true });
  const queue = [...faults];
  await Promise.all(range(jobs).map(() => recordMissing(queue, folder)));
  const grades = faults.flatMap((fault) => {
    const byFile = new Map<string | undefined, Judged>();
    return FILES.map(({ name, controlFor }) => {
      const judged = judge(folder, recordName(fault, name));
      byFile.set(name, judged);
      const shown = compare(byFile.get(controlFor), judged);
      say(`${shown.padEnd(11)} ${fault} ${name} ${judged.text}`);
      return shown;
    });
  });
  for (const [grade, count] of Object.entries(countBy(grades, (one) => one))) say(`${count} ${grade}`);
  if (grades.includes('not run')) return 2;
  return Number(grades.includes('innocent') || grades.includes('other cause'));
}
