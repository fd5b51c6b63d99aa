import { allChecks, escapeControls } from 'aisbf-check/runs';
import { groupBy, uniq, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { runChecksOnLab } from '../../../api/diagnose/diagnose-lab.js';
import { stubNote } from '../../../components/providers/provider-types.js';
import type { AnsweredCall } from '../../../components/replay/replayer.js';
import { clearResponseCaches } from '../../../faults/helpers/delete-redis-keys.js';
import { takeProviderCalls } from '../../../faults/replay-fault.js';
import type { Lab } from '../../../model/lab.js';
import { send } from '../../../support/send.js';
import { ignoredSettingLines } from '../../../team-files/aisbf-config/ignored-settings.js';
import { cacheBypass } from '../application/plain-client.js';
import { callsOfSpecs } from '../recorded-replay.js';
import { rows } from '../result-text.js';
import { isSpecCase, type JudgedCase, SPECS_CHECK } from '../spec-failures.js';
import { callRows } from './call-text.js';
import { type MissedMember, missedMembers, type RoutedChat, routedChats } from './member-turns.js';

export interface SpecResult {
  readonly status: 'passed' | 'failed';
  /** The spec's failures, what the providers received, and what the lab assumed. */
  readonly report: string;
}

const placeOf = ({ test }: JudgedCase): string => test.node ?? test.entry ?? 'cluster';
const didNotPass = ({ result }: JudgedCase): boolean => result.status !== 'pass';

const onlyLateSchema = z.array(z.object({ isLate: z.literal(true) })).optional();

/** In a lab only times vary, so any other attempt that `passes` forgives has met a member that always fails. */
const hadWrongAttempt = ({ result }: JudgedCase): boolean => !onlyLateSchema.safeParse(result.data['unmetExpectations']).success;

async function runOnce(lab: Lab, name: string) {
  // Calls of earlier requests do not belong to this spec.
  takeProviderCalls(lab);
  const { view } = await runChecksOnLab(lab, { checks: allChecks.filter(({ id }) => id === SPECS_CHECK), specs: [name], observeMs: 0 });
  const tests = view.cases.filter((one) => isSpecCase(one) && one.test.part === name && one.result.status !== 'not-applicable');
  const specs = (view.ctx.cluster.specs ?? []).filter((spec) => spec.name === name);
  const failed = tests.filter((judged) => didNotPass(judged) || hadWrongAttempt(judged));
  return { tests, failed, chats: routedChats(specs), calls: callsOfSpecs(view, takeProviderCalls(lab)) };
}

/** With 2 chats and 2 members, each chat meets the same member in every run. One more chat on each node changes that. */
async function shiftTurns(lab: Lab, chats: readonly RoutedChat[]): Promise<void> {
  for (const { route, prompt, identities } of uniqBy(chats, ({ route }) => `${route.kind}/${route.id}`)) {
    const caller = lab.spec.identities.find(({ name }) => identities.includes(name)) ?? lab.spec.identities[0];
    for (const { id } of lab.spec.nodes) {
      const { baseURL, apiKey } = lab.clientOptions(caller?.id, { on: id });
      const json = { model: `${route.kind}/${route.id}`, messages: [{ role: 'user', content: cacheBypass() + prompt }] };
      await send(`${baseURL}/chat/completions`, { token: apiKey, json });
    }
  }
}

/** Repeats a spec until it fails, or until each member of the highest weight has received it. */
async function runOnEachMember(lab: Lab, name: string) {
  const calls: AnsweredCall[] = [];
  let missed: readonly MissedMember[] = [];
  for (let count = 1; ; count += 1) {
    const run = await runOnce(lab, name);
    const { tests, failed, chats } = run;
    if (failed.length > 0) return { ...run, missed: [] };
    calls.push(...run.calls);
    const missedBefore = missed.length;
    missed = missedMembers(lab.spec, { chats, calls, count, usesBalancer: tests.some(({ test }) => test.node === undefined) });
    if (!missed.some(({ mayGetTurn }) => mayGetTurn)) return { ...run, calls, missed };
    if (chats.length > 1 && missed.length === missedBefore) await shiftTurns(lab, chats);
    // A spec with `cache: allow` would get the last response again.
    await clearResponseCaches(lab);
  }
}

const linesOf = (failed: readonly JudgedCase[]): readonly string[] =>
  Object.values(groupBy(failed, ({ test, result: { code, data } }) => `${test.part} ${code} ${data.line} ${data.column}`)).map(
    (alike) => `on ${uniq(alike.map(placeOf)).join(', ')}: ${alike[0]?.result.reason}`,
  );

/** Returns a line for each kind of failure, with the places that had it. */
export const failureLines = (tests: readonly JudgedCase[]): readonly string[] => linesOf(tests.filter(didNotPass));

/**
 * Runs one spec of a lab that was started with the options of `labOnFiles`. If members of a rotation take turns, it repeats the spec
 * until each of them has received it.
 */
export async function runSpec(lab: Lab, name: string): Promise<SpecResult> {
  const { tests, failed, calls, missed } = await runOnEachMember(lab, name);
  if (tests.length === 0) return { status: 'failed', report: `No test of the spec "${name}" ran.` };
  const failures = linesOf(failed);
  const stubs = (lab.spec.config?.standIns ?? []).filter(({ provider }) => calls.some((call) => call.provider === provider));
  const untested = uniq(missed.map(({ provider, model }) => `"${provider}/${model}", because the nodes never gave it a turn`));
  const lines = [
    ...(failures.length === 0 ? [`Spec "${name}" passes in the lab`] : failures.map((failure) => `Spec "${name}" fails ${failure}`)),
    ...callRows(calls),
    ...rows('untested', untested),
    ...rows('note', [...stubs.map(stubNote), ...ignoredSettingLines(lab.spec, lab.nodeKind)]),
  ];
  return { status: failures.length === 0 ? 'passed' : 'failed', report: `${lines.map(escapeControls).join('\n')}\n` };
}
