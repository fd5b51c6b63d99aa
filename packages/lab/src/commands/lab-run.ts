import { readFile, writeFile } from 'node:fs/promises';
import { constants } from 'node:os';
import process from 'node:process';
import { runnable } from 'aisbf-check/commands';
import { scriptSchema } from 'fake-aisbf/upstreams';
import type { Lab } from '../lab.js';
import type { EngineName, LabContract, LabOptions, NodeKindName } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import { labFrom } from '../reproduce/lab-file.js';
import { startLab } from '../start-lab.js';
import { readDataFile } from '../user-files/read-data-file.js';
import { userLabFor } from './lab-cluster-option.js';
import { CommandNotRun, runToolOrCommand } from './lab-exec.js';
import { type LabFiles, writeLabFiles } from './lab-files.js';

/** The options of `aisbf-check lab` as commander reads them. */
export interface LabCommandOptions {
  readonly nodes: number;
  readonly engine: EngineName | 'auto';
  readonly database?: 'mysql' | 'mariadb';
  readonly cache?: 'redis' | 'valkey';
  readonly balancer?: 'nginx' | 'haproxy';
  readonly nodeKind: NodeKindName;
  readonly contract: LabContract;
  readonly release?: string;
  readonly repair?: boolean;
  readonly fault: readonly string[];
  readonly variation?: string;
  readonly writeCluster?: string;
  /** Installs released AISBF and starts nothing. */
  readonly install?: boolean;
  /** A run record, a lab.json, or the folder with it. */
  readonly from?: string;
  /** The user's cluster file. */
  readonly cluster?: string;
  /** A file with rules for the fake providers. */
  readonly script?: string;
}

const say = (line: string): void => void process.stderr.write(runnable(`lab: ${line}\n`));

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Settles once the person has had enough: Ctrl-C, or a polite signal. */
function untilSignal(): { readonly given: Promise<NodeJS.Signals>; stop(): void } {
  const listeners = new AbortController();
  const given = new Promise<NodeJS.Signals>((resolve) => {
    for (const signal of SIGNALS) {
      process.on(signal, resolve);
      listeners.signal.addEventListener('abort', () => process.off(signal, resolve));
    }
  });
  return { given, stop: () => listeners.abort() };
}

function describe(lab: Lab, files: LabFiles): void {
  say(`balancer   ${lab.internals.cluster.current().entry.url}`);
  for (const node of [...lab.nodes, lab.staging]) say(`${node.spec.name.padEnd(10)} ${node.url}`);
  say(`cluster file      ${files.clusterFile}`);
  say(`In another terminal:  . ${files.envFile} && npx --no-install aisbf-check diagnose`);
  say('Ctrl-C ends it.');
}

async function inside(
  files: LabFiles,
  lab: Lab,
  options: LabCommandOptions,
  command: readonly string[],
  own: readonly string[],
): Promise<number> {
  if (options.writeCluster !== undefined) await writeFile(options.writeCluster, await readFile(files.clusterFile), { mode: 0o600 });
  const tool = [process.execPath, process.argv[1] ?? ''];
  if (command.length > 0) return (await runToolOrCommand(command, files.env, own, tool)).exitCode;
  // Before Ctrl-C is offered: who takes the offer at once must not end this process alone.
  const waiting = untilSignal();
  describe(lab, files);
  // A promise alone keeps no process alive.
  const alive = setInterval(() => undefined, 60_000);
  await waiting.given;
  clearInterval(alive);
  waiting.stop();
  return 0;
}

function containersOf({ database, cache, balancer }: LabCommandOptions): Pick<LabOptions, 'containers'> {
  if (database === undefined && cache === undefined && balancer === undefined) return {};
  return {
    containers: {
      ...omitUndefined({ database, cache, balancer }),
    },
  };
}

/**
 * Starts the lab, runs COMMAND in it or waits for Ctrl-C, and ends everything. stdout stays COMMAND's.
 *
 * @param own names of this tool's commands, which COMMAND may be as well
 * @returns COMMAND's exit code, 128+n where a signal ended it
 */
export async function runLab(options: LabCommandOptions, command: readonly string[], own: readonly string[]): Promise<number> {
  if (options.install === true) {
    const { installReal } = await import('../real/install.js');
    await installReal({ log: say, ...(options.release === undefined ? {} : { releases: [options.release] }) });
    return 0;
  }
  const userLab = options.cluster === undefined ? undefined : await userLabFor(options.cluster, options, command, say);
  const from = userLab?.options ?? (options.from === undefined ? {} : await labFrom(options.from));
  const script = options.script === undefined ? [] : await readDataFile(options.script, 'script', scriptSchema);
  const plan: LabOptions = {
    ...from,
    nodes: options.nodes,
    engine: options.engine,
    ...containersOf(options),
    nodeKind: options.nodeKind,
    contract: options.contract,
    ...omitUndefined({ release: options.release }),
    repair: options.repair ?? false,
    faults: [...(from.faults ?? []), ...options.fault],
    ...omitUndefined({ variation: options.variation }),
    script: [...script, ...(from.script ?? [])],
    log: say,
  };
  // While it starts, a signal must not end this process before what was started is ended.
  const early = untilSignal();
  const starting = startLab(plan);
  const first = await Promise.race([starting, early.given]).finally(() => early.stop());
  if (typeof first === 'string') {
    await starting.then(
      (lab) => lab.stop(),
      () => undefined,
    );
    return 128 + constants.signals[first];
  }
  await using lab = first;
  try {
    const files = await writeLabFiles(lab, userLab?.file);
    if (userLab === undefined && command.length > 0) {
      say(`The command gets the lab's own cluster file, ${files.clusterFile}. To run your specs, add --cluster FILE.`);
    }
    return await inside(files, lab, options, command, own);
  } catch (error) {
    if (!(error instanceof CommandNotRun)) throw error;
    say(error.message);
    return error.exitCode;
  }
}
