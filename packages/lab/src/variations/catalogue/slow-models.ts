import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../model/lab.js';
import { identityOf } from '../../topology/spec.js';
import { editClusterFile } from '../changes.js';
import { type Address, CHAT_PATH, clusterEntryAddress, sendAsApplication, uniqueChatBody } from '../proofs/application.js';
import type { Variation, VariationContext, VariationGroup, VariationProof } from '../variation.js';

const BLOCKING_MS = 13_000;
/** `blocksItsNode` sends its second request this long after the chat, so that the node is already waiting for the provider. */
const HEAD_START_MS = 2000;

async function slowDown(context: VariationContext, provider: string, routeId: string, ms: number): Promise<void> {
  const { lab, onRevert } = context;
  const routeName = lab.spec.routes.find(({ id }) => id === routeId)?.name;
  await lab.upstreams.behave(provider, { kind: 'slow', ms });
  onRevert(() => lab.upstreams.behave(provider, { kind: 'answer' }));
  // The cluster file uses a route's name as its id.
  editClusterFile(context, (document) => ({
    ...document,
    routes: document.routes.map((route) =>
      route.id === routeName ? { ...route, expect: { ...route.expect, maxLatencyMs: Number.POSITIVE_INFINITY } } : route,
    ),
  }));
}

async function durationOf(request: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await request;
  return Math.round(performance.now() - startMs);
}

/** A lab may use random names, so the id is looked up. */
const providerOfBob = ({ spec }: Lab): string => identityOf(spec, 'bob').own?.id ?? 'bob-home';

const takesAtLeast = (ms: number): VariationProof => ({
  async run({ lab }) {
    const request = { token: lab.token('bob'), json: uniqueChatBody(`user-provider/${providerOfBob(lab)}`) };
    const path = `/api/u/${identityOf(lab.spec, 'bob').username}/chat/completions`;
    const tookMs = await durationOf(sendAsApplication(clusterEntryAddress(lab), path, request));
    return { inForce: tookMs >= ms, seen: `it took ${tookMs} ms` };
  },
});

const slowModel = (id: string, seconds: number): Variation => ({
  id,
  title: `a model takes ${seconds} s, and its route declares no latency limit`,
  apply: (context) => slowDown(context, providerOfBob(context.lab), 'bob-own', seconds * 1000),
  // These faults cannot be injected: they end requests before the model has responded, so the slow route would fail too.
  excludes: ['balancer-gives-up-early', 'node-flaps', 'node-restarts'],
  proof: takesAtLeast(seconds * 1000),
});

const firstNodeOf = (lab: Lab): Address => lab.internals.cluster.current().nodes[0] ?? clusterEntryAddress(lab);

const blocksItsNode: VariationProof = {
  async run({ lab }) {
    const node = firstNodeOf(lab);
    const chat = sendAsApplication(node, CHAT_PATH, { token: lab.internals.secrets.own, json: uniqueChatBody('beta/chat-model') });
    await Promise.race([chat, sleep(HEAD_START_MS, undefined, { ref: false })]);
    const [waitedMs] = await Promise.all([durationOf(sendAsApplication(node, '/')), chat]);
    return { inForce: waitedMs >= BLOCKING_MS / 2, seen: `GET / waited ${waitedMs} ms` };
  },
};

/** Leaves 1 route to `beta` with 1 caller, because each further chat would block a node for 13 s. */
function callBetaOnlyDirectly(context: VariationContext): void {
  const nameOf = (routeId: string) => context.lab.spec.routes.find(({ id }) => id === routeId)?.name;
  const rotationsOverBeta = [nameOf('support-private'), nameOf('coding-default')];
  editClusterFile(context, (document) => ({
    ...document,
    routes: document.routes
      .filter(({ id }) => !rotationsOverBeta.includes(id))
      .map((route) => (route.id === nameOf('direct-beta') ? { ...route, identities: route.identities.slice(0, 1) } : route)),
  }));
}

export const slowModels: VariationGroup = {
  title: 'Real models are slow',
  variations: [
    slowModel('slow-model', 13),
    slowModel('very-slow-model', 40),
    {
      id: 'model-blocks-node',
      title: 'a model takes 13 s, and a node serves no other request while it waits',
      async apply(context) {
        await slowDown(context, 'beta', 'direct-beta', BLOCKING_MS);
        callBetaOnlyDirectly(context);
      },
      allowedWarning: 'provider-slow',
      // These faults stay invisible: only beta can stream, and the checker streams a slow route only if the cluster file requests it.
      masks: ['balancer-buffers-streams', 'balancer-cuts-streams', 'node-buffers-streams', 'node-cuts-streams'],
      excludes: [
        'balancer-gives-up-early',
        'node-flaps',
        'node-restarts',
        'provider-down',
        'provider-down-covered',
        'provider-slow',
        'provider-rate-limits',
        'provider-garbles',
        'provider-too-expensive',
        'route-missing',
      ],
      proof: blocksItsNode,
    },
  ],
};
