/** The outages of a drill. Unlike `provider-down` and its kin, they leave the nodes' routes as they are. */
import { uniq } from 'es-toolkit';
import { unlistedModels } from '../../team-files/aisbf-config/route-members.js';
import {
  type Behaviour,
  defineFault,
  expectedFinding,
  type Fault,
  need,
  providerEndpoint,
  type Reply,
  restoreProvider,
  send,
  setProviderBehaviour,
  suspect,
} from '../toolkit.js';

const HANG_PROOF_MS = 200;

function providerOutage(id: string, title: string, behaviour: Behaviour): Fault {
  return defineFault({
    id,
    title,
    worksOnRealNodes: true,
    targetKind: 'provider',
    possibleTargets: ({ providers, identities }) =>
      uniq([...providers, ...identities.flatMap(({ own }) => own ?? [])].map((provider) => provider.id)),
    injectAfterNodesStart: ({ lab, target }) => setProviderBehaviour(lab, target, behaviour),
    revert: ({ lab, target }) => restoreProvider(lab, target),
    async proveActive({ lab, target }) {
      const { host, port } = providerEndpoint(lab, target);
      const options = { json: {}, ...(behaviour.kind === 'hang' && { timeoutMs: HANG_PROOF_MS }) };
      const reply: Reply | undefined = await send(`http://${host}:${port}/v1/chat/completions`, options).catch(() => undefined);
      const expectedStatus = behaviour.kind === 'status' ? behaviour.status : undefined;
      return { isActive: reply?.status === expectedStatus, observed: `${target} itself returns ${reply?.status ?? 'nothing'}` };
    },
    expectedDiagnosis: (_labSpec, target) =>
      expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [suspect.provider(target)] }),
  });
}

const nodeOutage = defineFault({
  id: 'outage-node',
  title: 'a node does not run, and the balancer has taken it out',
  worksOnRealNodes: true,
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    const node = lab.node(target);
    await node.kill();
    // nginx rejects a configuration without any upstream.
    lab.balancer.upstreams.put(`outage-node:${target}`, (all) =>
      all.length === 1 ? all : all.filter(({ name }) => name !== node.spec.name),
    );
  },
  async revert({ lab, target }) {
    await lab.node(target).restart();
    lab.balancer.upstreams.drop(`outage-node:${target}`);
  },
  async proveActive({ lab, target }) {
    const isRunning = lab.node(target).running();
    return { isActive: !isRunning, observed: `its process ${isRunning ? 'runs' : 'has ended'}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});

const modelOutage = defineFault({
  id: 'outage-unlisted-models',
  title: 'a provider lacks the models of rotations that providers.json does not list (needs --config)',
  worksOnRealNodes: true,
  targetKind: 'provider',
  requires: [
    need((labSpec, provider) => unlistedModels(labSpec, provider).length > 0, {
      why: 'the rotations ask the provider for no model that providers.json does not list',
      advice: 'choose another provider, or use outage-provider',
    }),
  ],
  injectAfterNodesStart: ({ lab, target }) =>
    setProviderBehaviour(lab, target, { kind: 'lacks-models', models: [...unlistedModels(lab.spec, target)] }),
  revert: ({ lab, target }) => restoreProvider(lab, target),
  async proveActive({ lab, target }) {
    const { host, port } = providerEndpoint(lab, target);
    const [model] = unlistedModels(lab.spec, target);
    const { status } = await send(`http://${host}:${port}/v1/chat/completions`, { json: { model, messages: [] } });
    return { isActive: status === 404, observed: `${target} itself returns ${status} for ${model}` };
  },
  expectedDiagnosis: (_labSpec, target) =>
    expectedFinding({ faultyLayer: 'provider', fixCategory: 'route-policy', suspects: [suspect.provider(target)] }),
});

export const outageFaults: readonly Fault[] = [
  providerOutage('outage-provider', 'a provider refuses connections', { kind: 'refuse' }),
  providerOutage('outage-provider-429', 'a provider returns 429', { kind: 'status', status: 429 }),
  providerOutage('outage-provider-hang', 'a provider never responds', { kind: 'hang' }),
  nodeOutage,
  modelOutage,
];
