import { difference, pick } from 'es-toolkit';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { FaultId } from '../../packages/lab/src/faults/fault-id.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace, inChildProcess } from '../cli/command-line.js';
import { drawOne, seededRandom } from '../diagnosis/simulated/draw.js';
import { aProject, pluginConfig } from '../integrations/vitest/project.js';
import {
  additionsOf,
  answerAs,
  answersTo,
  type Call,
  changeConfiguration,
  LISTED_ADDITIONS,
  NEW_PROVIDER,
  startEqualClusters,
} from '../support/equal-clusters.js';
import { SEED } from '../support/seed.js';

/** Nodes keep failures, selections and users' configurations in memory, so they restart. */
async function renew(lab: Lab): Promise<void> {
  const nodes = [...lab.nodes, lab.staging];
  await Promise.all(nodes.map((node) => node.stop()));
  await lab.upstreams.revert();
  await lab.mysql.root(`DELETE FROM ${lab.spec.environments.production.schema}.user_providers WHERE provider_id = ?`, [NEW_PROVIDER]);
  await lab.redis.command('FLUSHALL');
  // Reverting a fault starts the node that had it.
  await lab.revert();
  await Promise.all(nodes.filter((node) => !node.running()).map((node) => node.start()));
}

async function runCommands({ env }: Lab, clusterFile: string, ...commands: readonly string[]): Promise<void> {
  // In one process, the evaluation of one shard would delay the requests of the other.
  await using place = await (commands.length > 1 ? aWorkspace(inChildProcess) : aWorkspace());
  await place.write('aisbf-check.yaml', clusterFile);
  const outputs = await Promise.all(commands.map((command) => place.runWith(env, ...command.split(' '))));
  for (const { exitCode, stderr } of outputs) expect(exitCode, stderr).toBeOneOf([0, 1, 2]);
}

const RUNS = {
  'a gate': (lab: Lab, file: string) => runCommands(lab, file, 'gate --quick --allow spends'),
  'a nightly run': (lab: Lab, file: string) => runCommands(lab, file, 'nightly --allow spends,mutates'),
  'two shards': (lab: Lab, file: string) =>
    runCommands(lab, file, ...[1, 2].map((n) => `gate --allow spends --shard ${n}/2 --seed ${SEED} --record ${n}.ndjson`)),
  async Vitest({ env }: Lab, file: string) {
    const config = pluginConfig("{ allow: ['spends'], checks: 'all' }");
    const project = await aProject({ 'aisbf-check.yaml': file, 'vitest.config.mjs': config }, env);
    await project.vitest('run');
  },
};

/** Each of these prefers the provider beta. */
const MODELS = ['beta/chat-model', 'rotation/coding-quick', 'autoselect/coding-default'];

interface Fault {
  readonly id: FaultId;
  readonly on?: string;
}
const CUT_OFF: Fault = { id: 'node-cannot-reach-provider', on: 'aisbf-2/beta' };
const STORE_FAULTS: readonly Fault[] = [
  { id: 'shared-prefix' },
  ...(['node-memory-cache', 'node-other-prefix', 'node-other-redis-db'] as const).map((id) => ({ id, on: 'aisbf-1' })),
];

const random = seededRandom(SEED);

const drawProject = () => ({
  prompt: drawOne(random, ['How long can I return an order?', 'Please sum up this text. '.repeat(40)]),
  parameters: drawOne(random, [{}, { temperature: 0.2 }, { max_tokens: 50 }]),
  as: drawOne(random, ['ops', 'admin']),
  limits: drawOne(random, [{}, { maxAnswerTokens: 256 }]),
  modelsAskedBefore: drawOne(random, [[], ...MODELS.map((model) => [model])]),
  storeFault: drawOne(random, STORE_FAULTS),
});

type Project = ReturnType<typeof drawProject>;

const FORMS = {
  specs: ({ as, prompt, parameters }: Project) => ({
    specs: MODELS.map((model) => ({ name: `${model} answers`, as, chat: { model, prompt, ...parameters } })),
  }),
  'short forms': ({ as, prompt }: Project) => ({
    routes: MODELS.map((model, index) => ({ id: `route-${index}`, model, identities: [as], expect: { prompt } })),
    // This listing would make a node keep alice's providers as they are.
    consistency: [{ id: 'models-of-alice', request: 'GET /api/u/alice/models', as: 'alice' }],
  }),
};

const kinds = Object.entries(RUNS).flatMap(([runName, run], runIndex) =>
  Object.entries(FORMS).flatMap(([formName, form], formIndex) =>
    // Every kind meets the cut-off node. The seed decides whether it also meets a healthy cluster or one with a broken cache.
    ['cut off', (SEED + runIndex + formIndex) % 2 === 0 ? 'healthy' : 'broken cache'].map((state) => ({
      runName,
      run,
      formName,
      form,
      state,
    })),
  ),
);

const scenarios = kinds.map((kind) => {
  const project = drawProject();
  const fault = { 'cut off': CUT_OFF, 'broken cache': project.storeFault }[kind.state];
  return { ...kind, project, fault, title: `${kind.runName} with ${kind.formName} on a cluster with ${fault?.id ?? 'no fault'}` };
});

const clusters = await startEqualClusters({});
const { tested, both } = clusters;
afterAll(() => clusters[Symbol.asyncDispose]());

let areUsed = false;
beforeEach(async () => {
  if (areUsed) await both(renew);
  areUsed = true;
});

test.each(scenarios.map((scenario) => [scenario.title, scenario] as const))(
  'an application gets the same answers after %s',
  async (_title, { run, form, project, fault }) => {
    const { as, prompt, parameters, limits, modelsAskedBefore } = project;
    const chatTo = (model: string) => ({ model, messages: [{ role: 'user', content: prompt }], ...parameters });
    const callsTo = (node: string, models: readonly string[], caller = as): readonly Call[] =>
      models.map((model) => ({ node, as: caller, chat: chatTo(model) }));
    await both(async (lab) => {
      if (fault !== undefined) await lab.inject(fault.id, { on: fault.on });
      await answerAs(lab, 'before');
      await answersTo(lab, callsTo(fault === CUT_OFF ? 'aisbf-1' : 'aisbf-2', modelsAskedBefore));
      await answerAs(lab, 'during');
    });

    const stores = pick(parse(tested.clusterFile), ['nodes', 'entry', 'identities', 'mysql', 'redis', 'neighbours']);
    // Any observation period above 0 lets a run repeat its chats.
    const clusterFile = JSON.stringify({ ...stores, ...form(project), limits: { observeMs: 1, ...limits } });
    const additions = await additionsOf(tested, () => run(tested, clusterFile));

    const calls = [
      ...callsTo('aisbf-1', MODELS),
      ...['aisbf-1', 'aisbf-2'].flatMap((node) => callsTo(node, [`user-provider/${NEW_PROVIDER}`], 'alice')),
      ...callsTo('staging-1', MODELS, 'staging-ops'),
      // The cut-off node remembers the run's failed control, as README says. So it gets only a call that starts a cooldown anyway.
      ...callsTo('aisbf-2', fault === CUT_OFF ? ['rotation/coding-quick'] : MODELS),
    ];
    const [afterRun, withoutRun] = await both(async (lab) => {
      await changeConfiguration(lab);
      return answersTo(lab, calls);
    });
    expect(withoutRun).toContain(`user-provider/${NEW_PROVIDER} on aisbf-1: 200 alice-home wrote this after the run`);
    expect(afterRun).toEqual(withoutRun);
    expect(difference(additions, LISTED_ADDITIONS)).toEqual([]);
  },
);
