/** Compares the quick gate with what an application gets from a rotation whose members take turns. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { expect } from 'vitest';
import { parse } from 'yaml';
import type { Allowance } from '../../../packages/aisbf-check/src/model/effect.js';
import type { ScriptRule } from '../../../packages/fake-aisbf/src/upstreams/script.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { LabOptions } from '../../../packages/lab/src/model/lab-options.js';
import { chatAs } from '../../lab/client.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { provider, teamLabOptions } from '../../support/team-labs.js';

export const PROVIDERS = ['oak', 'elm', 'fir', 'ash'];
export const MODELS = ['large', 'small'];
export const QUESTION = 'When does the depot open?';
export const RIGHT_REPLY = 'The depot opens at seven on all working days.';
const REQUESTS = 24;
const SPENDS: Allowance[] = ['spends'];

/** Two models of one provider in a route get direct chats only with `harm`, so the inner rotations test that way. */
export const permissionsFor = (isInner: boolean): Allowance[] => (isInner ? [...SPENDS, 'harm'] : SPENDS);

/** The weight of each member, by `PROVIDER/MODEL`. A member may also be `rotation/ID`, or a provider without any model. */
export type Weights = Readonly<Record<string, number>>;

export interface TurnsLab extends AsyncDisposable {
  readonly lab: Lab;
  readonly folder: string;
}

function memberOf(name: string, weight: number, settings: object): object {
  const [id, model] = name.split('/');
  return { provider_id: id, weight, models: model === undefined ? [] : [{ name: model, weight, ...settings }] };
}

interface Settings {
  readonly lab?: LabOptions;
  /** Further keys of each provider, and of each member. */
  readonly provider?: object;
  readonly member?: object;
}

/** A node keeps the turn of each rotation by itself. So a rotation that no test has called is as on fresh nodes. */
export async function startTurnsLab(rotations: Readonly<Record<string, Weights>>, settings: Settings = {}): Promise<TurnsLab> {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-turns-'));
  const models = MODELS.map((name) => ({ name }));
  const described = Object.entries(rotations).map(([id, weights]) => {
    const members = Object.entries(weights).map(([name, weight]) => memberOf(name, weight, settings.member ?? {}));
    return [id, { model_name: id, providers: members }];
  });
  const files = {
    providers: { providers: Object.assign({}, ...PROVIDERS.map((id) => provider(id, { models, ...settings.provider }))) },
    rotations: { rotations: Object.fromEntries(described) },
  };
  const lab = await startLab({ ...(await teamLabOptions({ files, nodes: 3 }, folder)), engine: 'native', ...settings.lab });
  return {
    lab,
    folder,
    async [Symbol.asyncDispose]() {
      await lab.stop();
      rmSync(folder, { recursive: true });
    },
  };
}

export const wrongReply = (member: string): ScriptRule => ({ when: { model: member, contains: QUESTION }, text: 'No idea.' });
export const providerError = (member: string, status: number): ScriptRule => ({
  when: { model: member, contains: QUESTION },
  status,
  text: 'This question is not supported.',
});

export const specOn = (rotation: string, keys: object = {}) => ({
  name: 'the bot knows the opening hours',
  as: 'ops',
  chat: { model: `rotation/${rotation}`, prompt: QUESTION },
  expect: { content: { contains: 'at seven' } },
  ...keys,
});

/** Every member replies rightly, unless one of the rules applies. `keys` go into the cluster file. */
export async function runGate({ lab, folder }: TurnsLab, rules: readonly ScriptRule[], keys: object, allow = SPENDS) {
  await lab.upstreams.script([...rules, { when: { contains: QUESTION }, text: RIGHT_REPLY }]);
  const cluster = join(folder, 'gate.yaml');
  writeFileSync(cluster, JSON.stringify({ ...pick(parse(lab.clusterFile), ['nodes', 'entry', 'identities']), ...keys }));
  const { document, view } = await runAndReplay({ cluster, env: lab.env, quick: true, allow });
  const memberChats = view.record.observations.filter(
    ({ question, outcome }) => question.kind === 'http' && question.chat?.controlModel !== undefined && outcome.kind !== 'withheld',
  );
  return { document, view, memberChats };
}

/** Returns the share of the application's requests that fail. Each has its own text, so that no cache responds. */
export async function failingShare({ lab }: TurnsLab, rotation: string): Promise<number> {
  let failed = 0;
  for (let number = 0; number < REQUESTS; number++) {
    const { status, text } = await chatAs(lab, lab.balancer.url, 'ops', `rotation/${rotation}`, `${QUESTION} (customer ${number})`);
    if (status !== 200 || !text.includes('at seven')) failed++;
  }
  return failed / REQUESTS;
}

/** The gate must be red if a fifth of the application's requests fail, and green if none does. */
export async function expectGateToAgree(turnsLab: TurnsLab, rotation: string, rules: readonly ScriptRule[], keys: object, allow = SPENDS) {
  const gate = await runGate(turnsLab, rules, keys, allow);
  const share = await failingShare(turnsLab, rotation);
  const titles = gate.document.findings.map(({ title }) => title).join('; ');
  if (share >= 1 / 5) expect(gate.document.exitCode, `${share} of the requests fail`).toBe(1);
  if (share === 0) expect(gate.document.exitCode, titles).toBe(0);
  return { ...gate, share };
}
