import { noop, uniq } from 'es-toolkit';
import { LOOPBACK } from 'fake-aisbf/net';
import { defineFault, type Fault } from '../faults/define-fault.js';
import { expectedFinding } from '../faults/expect.js';
import { endpointOf } from '../faults/faulty-proxies.js';
import { onLabStop } from '../faults/lab-access.js';
import type { Lab } from '../lab.js';
import type { Endpoint } from '../net/endpoint.js';
import { send } from '../send.js';
import { routesOfNode } from '../spec/spec.js';
import { fakeProvidersByHostName } from '../upstreams/upstream-hosts.js';
import type { Replay, RequestKind } from './replay.js';
import { type ChooseResponse, type ProxiedRequest, startReplayProxy } from './replay-proxy.js';
import { type AnsweredCall, Replayer } from './replayer.js';

type Undo = () => unknown;

const EDIT_KEY = 'replay-proxies';

const COPY_TIMEOUT_MS = 2_000;

const replayers = new WeakMap<Lab, Replayer>();

/** Returns the calls that nodes have made since the last time. Only a replay with `assumptions` collects them. */
export const takeProviderCalls = (lab: Lab): readonly AnsweredCall[] => replayers.get(lab)?.calls.splice(0) ?? [];

/** The fake provider gets a copy of a call that the proxy answers, so that `lab.upstreams.requests()` lists it. */
async function sendCopy({ host, port }: Endpoint, { url, json }: ProxiedRequest): Promise<void> {
  await send(`http://${host}:${port}${url}`, { json, timeoutMs: COPY_TIMEOUT_MS }).catch(noop);
}

function tokenOf(lab: Lab, { headers: { authorization } }: ProxiedRequest): RequestKind['token'] {
  return lab.spec.identities.find(({ id }) => authorization === `Bearer ${lab.token(id)}`)?.id ?? authorization !== undefined;
}

async function startProxies(lab: Lab, replay: Replay): Promise<readonly Undo[]> {
  const replayer = new Replayer(replay, () => lab.internals.providerSettings.script);
  replayers.set(lab, replayer);
  const followsChats = replay.assumptions !== undefined;
  const undo: Undo[] = [() => lab.internals.cluster.drop(EDIT_KEY)];
  async function start(to: Endpoint, choose: ChooseResponse): Promise<number> {
    const { port, close } = await startReplayProxy(to, choose);
    onLabStop(lab, () => void close());
    undo.push(close);
    return port;
  }

  // Clients get new addresses, so that the proxy of a fault stays in place behind these.
  const { entry, nodes } = lab.internals.cluster.current();
  const urls = new Map<string | undefined, string>();
  const proxied = followsChats ? [undefined, ...nodes.map(({ id }) => id)] : (replay.requests ?? []).map(({ kind }) => kind.node);
  for (const node of uniq(proxied)) {
    const url = node === undefined ? entry.url : nodes.find(({ id }) => id === node)?.url;
    if (url?.startsWith('http:') !== true) continue;
    const port = await start(endpointOf(url), async (request) => replayer.toClient(request, node, tokenOf(lab, request)));
    urls.set(node, `http://${LOOPBACK}:${port}`);
  }
  lab.internals.cluster.put(EDIT_KEY, (file) => ({
    ...file,
    // With one chat at a time, every call of a provider belongs to that chat, however the node has changed it.
    ...(followsChats && { limits: { inAll: 1 } }),
    entry: { ...file.entry, url: urls.get(undefined) ?? file.entry.url },
    nodes: file.nodes.map((node) => ({ ...node, url: urls.get(node.id) ?? node.url })),
  }));

  if (!followsChats && replay.providers === undefined && !replay.responses?.some(({ isFromProvider }) => isFromProvider)) return undo;
  for (const { spec, egress } of lab.nodes) {
    for (const [host, to] of Object.entries(fakeProvidersByHostName(spec, lab))) {
      const userProviders = lab.spec.identities.flatMap(({ own }) => own ?? []);
      const providers = [...routesOfNode(lab.spec, spec.id).providers, ...userProviders].filter((provider) => provider.host === host);
      const port = await start(to, async (request) => {
        const response = await replayer.toNode(request, spec.id, providers);
        if (followsChats && response !== undefined) await sendCopy(to, request);
        return response;
      });
      egress.setHost(host, { host: LOOPBACK, port });
      undo.push(() => egress.setHost(host, to));
    }
  }
  return undo;
}

/** A replay is injected and reverted like a fault. Each injection starts at the first recorded response. */
export const replayFault = (replay: Replay): Fault =>
  defineFault<readonly Undo[]>({
    id: 'recorded-responses',
    title: 'providers, nodes or the balancer return the responses of a run record',
    worksOnRealNodes: true,
    targetKind: 'none',
    injectAndReturnState: ({ lab }) => startProxies(lab, replay),
    async revert(_context, undo = []) {
      await Promise.all(undo.map((step) => step()));
    },
    // A request would use up a recorded response.
    proveActive: async (_context, undo) => ({ isActive: undo !== undefined, observed: undo ? 'its proxies listen' : 'it has no proxy' }),
    expectedDiagnosis: () => expectedFinding({ faultyLayer: 'unknown', fixCategory: 'unknown', suspects: [] }),
  });
