import { rm } from 'node:fs/promises';
import { runChecksOnLab } from '../../packages/lab/src/api/diagnose/diagnose-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { ReusableLab } from '../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { type Failure, isOfProvider } from './failure.js';
import { Gate } from './gate.js';
import { install } from './install.js';
import type { Outcome } from './outcome.js';
import { proveInForce } from './prove.js';
import { cleanUpScript, forgetFailures, untilReady } from './small-lab.js';

async function diagnoseWith(lab: Lab, failure: Failure, record: string): Promise<Outcome> {
  const gate = new Gate(failure);
  await using installed = await install(lab, gate);
  await untilReady(lab);
  const proof = await proveInForce(lab, gate, installed.port);
  await rm(record, { force: true });
  gate.arm();
  const since = performance.now();
  const { document, view } = await runChecksOnLab({ ...lab, env: installed.env }, { record });
  const busyRuns = Number(view.cases.some(({ result }) => result.data['because'] === 'busy'));
  return { proof, ...gate.counts, busyRuns, seconds: Math.round((performance.now() - since) / 1000), document };
}

async function tryOnce(labs: ReusableLab, failure: Failure, record: string): Promise<Outcome> {
  const lab = await labs.get();
  const cleanUp = await cleanUpScript(lab);
  const outcome = await diagnoseWith(lab, failure, record);
  await untilReady(lab);
  await Promise.all([lab.mysql.script(cleanUp), lab.redis.command('FLUSHALL')]);
  if (isOfProvider(failure.site)) await forgetFailures(lab, failure.provider);
  return outcome;
}

/** Injects a failure into a lab, proves that it is active, diagnoses the lab, and reverts it. It retries once if this machine was too busy. */
export async function tryFailure(labs: ReusableLab, failure: Failure, record: string): Promise<Outcome> {
  const first = await tryOnce(labs, failure, record);
  if (first.busyRuns === 0) return first;
  const second = await tryOnce(labs, failure, record);
  return { ...second, busyRuns: second.busyRuns + 1 };
}
