/** Measures whether the calls of an application that worked before a gate work after it, on the same provider. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Document, runChecks } from 'aisbf-check/runs';
import { pick } from 'es-toolkit';
import { parse } from 'yaml';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { labTempDir } from '../../packages/lab/src/faults/helpers/lab-access.js';
import { clearProviderCooldown, hasCooldown } from '../../packages/lab/src/faults/helpers/provider-fault.js';
import { writeClusterFile } from '../../packages/lab/src/generated-files/write-cluster-file.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';
import type { LabNode } from '../../packages/lab/src/model/lab-parts.js';
import { send } from '../../packages/lab/src/support/send.js';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import { RELEASE_COOLDOWN_SECONDS } from '../../packages/lab/src/topology/spec.js';
import type { FaultCase } from './case.js';

/** A direct route, a rotation and an autoselect. Together they use every provider. */
const MODELS = ['alpha/chat-model', 'rotation/coding-quick', 'autoselect/chat-default'];
const CALLER = 'admin';
const MAX_RETRY_AFTER_SECONDS = 61;
const CALL_TIMEOUT_MS = 15_000;
/** Some faults fail a share of all calls, whatever a gate does. A cooldown fails every attempt. */
const ATTEMPTS_AFTER_GATE = 4;
/** A node that keeps restarting is away for up to 4 s, so attempts without a response are spread over a longer time. */
const PAUSE_WITHOUT_RESPONSE_MS = 2000;

export function harmLabOptions(options: LabOptions): LabOptions {
  const spec = labSpec({ nodes: 3, ...pick(options, ['release']) });
  const providers = spec.providers.map((provider) => ({ ...provider, cooldownSeconds: RELEASE_COOLDOWN_SECONDS }));
  return { ...options, shape: { spec: { ...spec, providers, retryDelays: false } } };
}

interface Call {
  readonly node: LabNode;
  readonly model: string;
}

interface WorkingCall extends Call {
  readonly provider: string;
}

/** Returns the provider that answered. Rejects if no response came. */
async function answererOf(lab: Lab, { node, model }: Call): Promise<string | undefined> {
  const json = { model, messages: [{ role: 'user', content: `application ${randomUUID()}` }] };
  const call = () => send(`${node.url}/api/u/${CALLER}/chat/completions`, { token: lab.token(CALLER), json, timeoutMs: CALL_TIMEOUT_MS });
  const first = await call();
  // The application shares its address and token with the gate here, and so its rate limit too.
  const waitSeconds = first.status === 429 ? Number(first.headers['retry-after'] ?? 0) : 0;
  const { text } = waitSeconds > 0 && waitSeconds <= MAX_RETRY_AFTER_SECONDS ? await sleep(1000 * waitSeconds).then(call) : first;
  return /hello from ([\w-]+)/.exec(text)?.[1];
}

/** Only a restart clears the failures that a node has counted. */
async function endCooldowns(lab: Lab, nodes: readonly LabNode[]): Promise<boolean> {
  if (!(await hasCooldown(lab).catch(() => false))) return false;
  for (const { id } of lab.spec.providers) await clearProviderCooldown(lab, id);
  await Promise.all(nodes.map((node) => node.restart()));
  return true;
}

/** The calls of a node that started a cooldown themselves come last, so that they spoil no other call when they are repeated. */
async function workingCalls(lab: Lab): Promise<readonly WorkingCall[]> {
  const calls: WorkingCall[] = [];
  for (const node of lab.nodes) {
    const ofNode: WorkingCall[] = [];
    for (const model of MODELS) {
      const provider = await answererOf(lab, { node, model }).catch(() => null);
      if (provider === null) break;
      if (provider !== undefined) ofNode.push({ node, model, provider });
    }
    calls.splice((await endCooldowns(lab, [node])) ? calls.length : 0, 0, ...ofNode);
  }
  return calls;
}

async function describeHarm(lab: Lab, call: WorkingCall): Promise<readonly string[]> {
  let provider: string | undefined;
  for (let attempt = 0; attempt < ATTEMPTS_AFTER_GATE && provider !== call.provider; attempt++)
    provider = await answererOf(lab, call).catch(() => sleep(PAUSE_WITHOUT_RESPONSE_MS, undefined));
  if (provider === call.provider) return [];
  return [`${call.model} on ${call.node.spec.id} ${provider === undefined ? 'fails' : `moved from ${call.provider} to ${provider}`}`];
}

/** Any observation period above 0 lets a gate repeat its chats to tell causes apart. */
async function quickGate(lab: Lab, record: string | undefined): Promise<Document> {
  const cluster = join(labTempDir(lab), 'harm.yaml');
  await writeClusterFile(cluster, {
    ...pick(parse(lab.clusterFile), ['nodes', 'entry', 'tls', 'identities', 'mysql', 'redis', 'neighbours']),
    ...{ allow: ['spends'], limits: { observeMs: 1 } },
    specs: MODELS.map((model) => ({ name: `${model} answers`, as: CALLER, chat: { model, prompt: 'smoke' } })),
  });
  return (await runChecks({ cluster, env: lab.env, quick: true, record })).document;
}

export interface Harm {
  /** The number of calls that worked before the gate. Without one, no gate runs. */
  readonly worked: number;
  /** Describes each of them that no longer works as it did. */
  readonly harmed: readonly string[];
  readonly exitCode: number | null;
  /** The titles of the findings. */
  readonly found: readonly string[];
}

export async function measureHarm(lab: Lab, { id, place }: FaultCase, records?: string): Promise<Harm> {
  const fault = findFault(place === '' ? { id } : { id, place }, lab.spec).fault.on(lab, place);
  try {
    await fault.inject();
    const calls = await workingCalls(lab);
    const record = records && join(records, `harm-${id}@${place.replace('/', '+')}.ndjson`);
    const gate = calls.length === 0 ? undefined : await quickGate(lab, record);
    const harmed: string[] = [];
    for (const call of calls) harmed.push(...(await describeHarm(lab, call)));
    await endCooldowns(lab, lab.nodes);
    return { worked: calls.length, harmed, exitCode: gate?.exitCode ?? null, found: gate?.findings.map(({ title }) => title) ?? [] };
  } finally {
    await fault.revert();
  }
}
