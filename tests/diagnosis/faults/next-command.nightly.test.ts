import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { difference } from 'es-toolkit';
import { execa } from 'execa';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import type { Finding } from '../../../packages/aisbf-check/src/model/finding.js';
import { shellQuote } from '../../../packages/aisbf-check/src/model/shell-quote.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { ReusableLab } from '../../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { repeatIfBusy } from '../../support/repeat-if-busy.js';
import { SEED } from '../../support/seed.js';
import { faultNamed } from '../../support/with-fault.js';

/** Their next commands use curl, redis-cli, mysql and openssl. Only the checks that notice a fault run. */
const FAULTS = {
  'node-on-sqlite:aisbf-2': ['node-health', 'identities', 'shared-database'],
  'redis-read-only': ['redis-health'],
  'schema-visible-twice': ['identities', 'shared-database'],
  'node-certificate-expires-soon:aisbf-1': ['tls'],
};

const programs = new URL('../../../node_modules/.bin', import.meta.url).pathname;

/** What a person sees of a command, without what differs from one call to the next. */
interface Seen {
  readonly exitCode: number | undefined;
  /** Of curl. */
  readonly statuses: readonly string[];
  readonly mysqlErrors: readonly string[];
  readonly signs: readonly string[];
}

/** Text that matters beside statuses: the end of a stream, the upstream, a problem of `doctor`, the state of Redis, a certificate. */
const SIGNS = /\[DONE\]|^x-aisbf-upstream: \S+|^✗ \S+|^(?:PONG|role:|maxmemory:|rdb_last_bgsave_status:|notAfter=|issuer=)[^\r\n]*/gim;

/** These commands leave the comparison to their reader, or show the page of a check. `expectUsable` tests them. */
const FOR_THE_READER = /^aisbf-check explain |; # (look|compare|the seconds|with the options) /;

const distinct = (words: readonly string[]): readonly string[] => [...new Set(words)].sort();

/** Returns a shell function that connects `mysql` to the lab's database, with the account that the command's comment names. */
function mysqlFunction(command: string, { env }: Lab): string {
  const url = env[command.includes('# with the options of mysql.url') ? 'AISBF_MYSQL_URL' : 'AISBF_MYSQL_NODES_URL'];
  const { hostname, port, username, password, pathname } = new URL(url ?? expect.fail('the lab has no MySQL'));
  const options = [`--host=${hostname}`, `--port=${port}`, `--user=${username}`, `--password=${password}`, pathname.slice(1)];
  return `mysql() { command mysql --no-defaults ${options.map((option) => shellQuote(decodeURIComponent(option))).join(' ')} "$@"; }`;
}

async function run(command: string, lab: Lab, cwd: string): Promise<Seen> {
  const env = { ...lab.env, NO_COLOR: '1', PATH: `${programs}${delimiter}${process.env['PATH']}` };
  const { stdout, stderr, exitCode } = await execa('sh', ['-c', `${mysqlFunction(command, lab)}\n${command}`], {
    cwd,
    env,
    reject: false,
    timeout: 120_000,
  });
  const codes = [...stdout.matchAll(/(?:HTTP\/\S+ |^)(\d{3})\b/gm)].map(([, code = '']) => (code === '000' ? 'no response' : code));
  return {
    exitCode,
    mysqlErrors: distinct(stderr.match(/^ERROR \d+/gm) ?? []),
    statuses: distinct(codes.length === 0 && exitCode !== 0 ? ['no response'] : codes),
    signs: distinct(stdout.match(SIGNS) ?? []),
  };
}

/** Runs the command as it is printed, and on the healthy node that its comment names. Both must do what the comment says. */
async function runWithFault(finding: Finding, lab: Lab, folder: string): Promise<Seen> {
  const { next } = finding;
  const seen = await run(next, lab, folder);
  const [, here, there, node] = /; # (\d+|no response) here[^,;]*(?:, (\d+) on ([^\s;]+))?(?:;|$)/.exec(next) ?? [];
  if (here !== undefined) expect(seen.statuses, next).toContain(here);
  const healthy = lab.nodes.find(({ spec }) => spec.id === node);
  if (healthy !== undefined) {
    const control = await run(next.replace(/https?:\/\/[^/]+/, healthy.url), lab, folder);
    expect(control.statuses, next).toEqual([there]);
  }
  return seen;
}

/** MySQL denies a statement with this error to an account that is not an administrator, after it has parsed it. */
const TABLE_DENIED = 'ERROR 1142';

/** Asserts that a command which leaves the comparison to its reader works on the healthy lab. */
async function expectUsable(next: string, lab: Lab, folder: string): Promise<void> {
  const seen = await run(next, lab, folder);
  const toleratedErrors = next.includes('an administrator') ? [TABLE_DENIED] : [];
  expect(difference(seen.mysqlErrors, toleratedErrors), next).toEqual([]);
  if (/^(mysql|aisbf-check) /.test(next) && seen.mysqlErrors.length === 0) expect(seen.exitCode, next).toBe(0);
  // A request may go to an address from a faulty cluster file, but it must be well-formed: curl exits with 2 or 3 if it is not.
  expect([2, 3, 127], next).not.toContain(seen.exitCode);
  const controlId = /; # compare the \w+ with ([^\s;]+)/.exec(next)?.[1];
  const control = lab.nodes.find(({ spec }) => spec.id === controlId);
  if (control === undefined) return;
  const onControl = await run(next.replace(/https?:\/\/[^/]+/, control.url), lab, folder);
  expect(onControl.statuses, next).not.toContain('no response');
}

async function findingsIn(lab: Lab, folder: string, checkIds: readonly string[]): Promise<readonly Finding[]> {
  const cluster = join(folder, 'cluster.yaml');
  await writeFile(cluster, lab.clusterFile);
  const options = { cluster, env: lab.env, checks: allChecks.filter(({ id }) => checkIds.includes(id)) };
  const { document } = await repeatIfBusy(
    () => runAndReplay(options),
    (result) => result.document.verdict === 'unknown',
  );
  expect(document.findings).not.toEqual([]);
  return document.findings;
}

describe('the next command prints something else with the fault than without it', () => {
  const standing = new ReusableLab({ ...SMALL_LAB, disguise: { seed: SEED } });
  afterAll(() => standing.drop());

  for (const [name, checkIds] of Object.entries(FAULTS)) {
    it(name, async () => {
      const lab = await standing.get();
      const targeted = faultNamed(lab, name);
      const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
      onTestFinished(() => rm(folder, { recursive: true, force: true }));
      const faulty = new Map<Finding, Seen | undefined>();
      await withFaults([targeted], async () => {
        for (const finding of await findingsIn(lab, folder, checkIds)) {
          // A statement would wait for a locked table as long as the fault lasts.
          faulty.set(finding, finding.next.startsWith('mysql ') ? undefined : await runWithFault(finding, lab, folder));
        }
      });
      // A fault may be in the cluster file itself. Its command names the wrong path or token then, and its comment was checked.
      const isOfFile = (await readFile(join(folder, 'cluster.yaml'), 'utf8')) !== lab.clusterFile;
      await writeFile(join(folder, 'cluster.yaml'), lab.clusterFile);
      for (const [finding, seen] of faulty) {
        if (FOR_THE_READER.test(finding.next)) {
          await expectUsable(finding.next, lab, folder);
          continue;
        }
        if (isOfFile && /; # (?!the part )/.test(finding.next)) continue;
        expect(await run(finding.next, lab, folder), `${finding.id}: ${finding.next}`).not.toEqual(seen);
      }
    });
  }
});
