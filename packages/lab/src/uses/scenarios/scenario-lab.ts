import { writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import {
  allChecks,
  type Check,
  type Cluster,
  loadCluster,
  loadClusterWithoutSecrets,
  loadOwnChecks,
  loadSpecsNamedIn,
} from 'aisbf-check/runs';
import { clearResponseCaches } from '../../faults/helpers/delete-redis-keys.js';
import type { Lab } from '../../model/lab.js';
import type { LabOptions } from '../../model/lab-options.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { send } from '../../support/send.js';
import { resolveConfig } from '../../team-files/aisbf-config/with-config.js';
import { ALL_PERMISSIONS, type UserClusterFile, writeLabClusterFile } from '../../team-files/cluster-file/lab-cluster-file.js';
import { planLabFor } from '../../team-files/cluster-file/user-lab.js';
import type { Scenario } from './scenario-file.js';

export interface ScenarioLab {
  readonly options: LabOptions;
  /** The user's cluster file, if the scenario names one. */
  readonly userFile?: UserClusterFile;
}

async function withScenarioSpecs(cluster: Cluster, { path, specs }: Scenario): Promise<Cluster> {
  return specs.length === 0 ? cluster : { ...cluster, specs: await loadSpecsNamedIn(path, cluster) };
}

/** @throws if the scenario's cluster file or its specs are invalid */
export async function planScenarioLab(scenario: Scenario): Promise<ScenarioLab> {
  const config = scenario.config && resolveConfig(scenario.config, dirname(scenario.path));
  if (typeof scenario.cluster !== 'string') return { options: { ...scenario.cluster, ...omitUndefined({ config }) } };
  const path = resolve(dirname(scenario.path), scenario.cluster);
  const userFile = { ...(await loadClusterWithoutSecrets(path)), path };
  const cluster = await withScenarioSpecs(userFile.cluster, scenario);
  return { options: planLabFor(cluster, config).options, userFile };
}

export async function writeClusterFile(lab: Lab, userFile: UserClusterFile | undefined): Promise<string> {
  if (userFile !== undefined) return writeLabClusterFile(lab, userFile);
  const file = join(lab.internals.watchdog.dir, 'scenario.yaml');
  await writeFile(file, lab.clusterFile, { mode: 0o600 });
  return file;
}

async function sendStagingChats(lab: Lab, { stagingChats, path }: Scenario): Promise<void> {
  const token = lab.token(lab.spec.stagingIdentity.id);
  for (const json of stagingChats) {
    const { status, text } = await send(`${lab.staging.url}/api/v1/chat/completions`, { token, json });
    if (status !== 200)
      throw new Error(`Failed to send a chat of ${path} to staging: it returned ${status} ${text}. Please correct stagingChats.`);
  }
}

/** Leaves only staging's chats in the cache. Loads the cluster and the checks anew, because a fault may change the lab's cluster file. */
export async function prepareRun(
  lab: Lab,
  scenario: Scenario,
  userFile?: UserClusterFile,
): Promise<{ readonly cluster: Cluster; readonly checks: readonly Check[] }> {
  await clearResponseCaches(lab);
  await sendStagingChats(lab, scenario);
  const file = await writeClusterFile(lab, userFile);
  const cluster = await withScenarioSpecs(await loadCluster(file, lab.env), scenario);
  return {
    cluster: { lab: { options: {} }, ...cluster, allow: ALL_PERMISSIONS, limits: { ...cluster.limits, observeMs: scenario.observeMs } },
    checks: [...allChecks, ...(await loadOwnChecks(file))],
  };
}
