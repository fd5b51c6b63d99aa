import { type Fault, type LabOptions, startLab } from 'aisbf-check/lab';
import { isEqual } from 'es-toolkit';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import { RELEASE_COOLDOWN_SECONDS } from '../../packages/lab/src/topology/spec.js';
import { failingCalls, workingCalls } from './support/application.js';
import { blindFile, readmeFile, SPEC } from './support/cluster-files.js';
import { commandsIn, nodesToRestart, untrueStatements } from './support/printed-commands.js';
import { type Alert, type Executed, openProject } from './support/project.js';

export const GATE = 'aisbf-check gate --quick --allow spends';
export const NIGHT = 'aisbf-check nightly --allow spends';
export const REPLAY = 'aisbf-check replay red.ndjson --allow spends';

export interface IncidentOptions extends Pick<LabOptions, 'nodeKind'> {
  /** The built checkout whose commands are tested. The lab is always this checkout's. */
  readonly checkout: string;
  /** A short observation period saves a minute, but hides a fault that comes and goes. */
  readonly observeMs?: number;
  readonly onExecuted?: (executed: Executed) => void;
}

export interface Incident {
  /** The exit code of the gate after the fault. Unless it is 1, there is no incident to walk through. */
  readonly gate: number | undefined;
  /** The unmet expectations, each with the output that shows it. */
  readonly unmet: readonly { readonly expected: string; readonly output: string }[];
}

/** The lab's own cooldowns last 2 seconds, which would hide harm. */
export function clusterWithRealCooldowns() {
  const spec = labSpec({ nodes: 3 });
  const providers = spec.providers.map((provider) => ({ ...provider, cooldownSeconds: RELEASE_COOLDOWN_SECONDS }));
  return { spec: { ...spec, providers, retryDelays: false, specs: [SPEC] } };
}

const fingerprints = (alerts: readonly Alert[], wanted: string): readonly string[] =>
  alerts.filter(({ kind }) => kind === wanted).map(({ fingerprint }) => fingerprint);

/** Does what a user does in an incident, on one lab and in one folder. It goes on after a step that went wrong. */
export async function walkThrough(fault: Fault, options: IncidentOptions): Promise<Incident> {
  const { checkout, observeMs, onExecuted, nodeKind = 'fake' } = options;
  await using lab = await startLab({ engine: 'native', nodeKind, shape: clusterWithRealCooldowns() });
  await using project = await openProject(lab, checkout);
  const unmet: Incident['unmet'][number][] = [];
  const toRestart = new Set<string>();

  function check(expected: string, holds: boolean, { line, output, alerts }: Executed): void {
    if (!holds) unmet.push({ expected, output: `$ ${line}\n${output}\nalerts: ${JSON.stringify(alerts)}` });
  }
  async function paste(line: string): Promise<Executed> {
    const executed = await project.shell(line);
    onExecuted?.(executed);
    return executed;
  }
  /** Starts a run, after the restarts that the previous run asked for. */
  async function run(line: string): Promise<Executed> {
    for (const node of toRestart) await lab.node(node).restart();
    toRestart.clear();
    const executed = await paste(line);
    for (const node of nodesToRestart(executed.output)) toRestart.add(node);
    return executed;
  }
  async function expectExit(exitCode: number, what: string, line: string): Promise<Executed> {
    const executed = await run(line);
    check(`${what} exits with ${exitCode}`, executed.exitCode === exitCode, executed);
    return executed;
  }

  // A night is green. After the fault, the gate is red.
  await project.write('specs/bot.yaml', [SPEC]);
  await project.write('aisbf-check.yaml', readmeFile(lab, fault, observeMs));
  const greenNight = await expectExit(0, 'the night before the fault', NIGHT);
  check('a green night sends no alert', greenNight.alerts.length === 0, greenNight);
  const { on } = await lab.inject(fault, fault.targets(lab.spec).includes('admin') ? { on: 'admin' } : {});
  await project.write('aisbf-check.yaml', readmeFile(lab, fault, observeMs));
  const { culprits } = fault.expect(lab.spec, on ?? '');
  const broken = (kind: string) => culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);
  let calls = await workingCalls(lab, broken('node'), broken('provider'));
  async function expectNoHarm(what: string, executed: Executed): Promise<void> {
    const failed = await failingCalls(lab, calls);
    check(`${failed[0]?.model} still works on ${failed[0]?.node} after ${what}`, failed.length === 0, executed);
    calls = calls.filter((call) => !failed.includes(call));
  }
  const gate = await run(`${GATE} --record red.ndjson`);
  if (gate.exitCode !== 1) return { gate: gate.exitCode, unmet };
  check('the application works beside a broken node', calls.length > 0 || broken('node').length === 0, gate);
  await expectNoHarm('the gate', gate);

  // Each printed command does what its comment says, and no harm.
  const commands = commandsIn(gate.output);
  check('the report prints a command', commands.length > 0, gate);
  for (const command of commands) {
    const executed = await paste(command);
    for (const statement of await untrueStatements(executed, lab, paste)) check(`as printed, ${statement}`, false, executed);
    await expectNoHarm('a printed command', executed);
  }

  // The night alerts once.
  const redNight = await expectExit(1, 'the night after the fault', NIGHT);
  const alerted = fingerprints(redNight.alerts, 'new');
  check('the night alerts', alerted.length > 0 && new Set(alerted).size === redNight.alerts.length, redNight);
  const secondNight = await expectExit(1, 'the second red night', NIGHT);
  check('the second red night sends no alert', secondNight.alerts.length === 0, secondNight);
  await expectNoHarm('two nights', secondNight);

  // Before the repair, nothing calls the finding fixed.
  const earlyReplay = await expectExit(1, 'replay before the repair', REPLAY);
  check('replay sees the fault again', /^(STILL FAILS|DIFFERENT)/m.test(earlyReplay.output), earlyReplay);
  const beforeSending = earlyReplay.output.split(/^replaying /m, 1).join();
  check("replay first repeats the gate's warning", isEqual(nodesToRestart(beforeSending), nodesToRestart(gate.output)), earlyReplay);
  await expectNoHarm('replay', earlyReplay);
  await project.write('aisbf-check.yaml', blindFile(lab, broken('node')));
  const blindNight = await run(NIGHT);
  const resolvedBy = ({ alerts }: Executed) => fingerprints(alerts, 'resolved').filter((fingerprint) => alerted.includes(fingerprint));
  check('the night without the tests runs', [0, 1, 2].includes(blindNight.exitCode ?? -1), blindNight);
  check('the night without the tests resolves nothing', resolvedBy(blindNight).length === 0, blindNight);

  // After the repair, everything is green, and the night resolves the finding once.
  await lab.revert();
  toRestart.clear();
  await project.write('aisbf-check.yaml', readmeFile(lab, fault, observeMs));
  await expectExit(0, 'replay after the repair', REPLAY);
  await expectExit(0, 'the gate after the repair', GATE);
  await expectExit(0, 'Vitest after the repair', 'vitest run');
  const repairedNight = await expectExit(0, 'the night after the repair', NIGHT);
  check(
    'the night after the repair resolves the finding',
    isEqual(resolvedBy(repairedNight).toSorted(), alerted.toSorted()),
    repairedNight,
  );
  const lastNight = await expectExit(0, 'the last night', NIGHT);
  check('the last night sends no alert', lastNight.alerts.length === 0, lastNight);
  return { gate: gate.exitCode, unmet };
}
