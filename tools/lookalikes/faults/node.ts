import { setTimeout as sleep } from 'node:timers/promises';
import { omit, retry } from 'es-toolkit';
import { z } from 'zod';
import { withoutKey } from '../../../packages/lab/src/faults/helpers/setup-edits.js';
import { sendUniqueChat } from '../../../packages/lab/src/faults/observe/chat.js';
import { keysWrittenBy } from '../../../packages/lab/src/faults/observe/response-keys.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { FAULTY_NODE, HEALTHY_NODE, type Lookalike } from '../lookalike.js';
import { allOf, ownUrl, responds, sometimesGets, takesAtLeast } from '../proofs.js';
import { everyNth, htmlPage, isChat, jsonResponse } from '../rule-proxy.js';

const chatSchema = z.looseObject({ messages: z.array(z.unknown()) });
const LISTING = /^\/(api\/(v1\/)?|v1\/)?(models|providers|rotations|autoselect)?(\/models)?$/;

export const NODE_LOOKALIKES: readonly Lookalike[] = [
  {
    name: 'firewall-resets-this-machine',
    resembles: 'node-unreachable',
    cause: 'A firewall resets connections from this machine to aisbf-3. The node serves the balancer, and no upstream header is declared.',
    inject(injector, lab) {
      const { client } = lab.node(FAULTY_NODE).wires;
      client.reset();
      injector.onRevert(() => client.revert());
      injector.editClusterFile((file) => ({ ...file, entry: omit(file.entry, ['upstreamHeader']) }));
    },
    prove: async (lab) =>
      allOf(
        await responds('from here', send(lab.node(FAULTY_NODE).url), /^error/),
        await responds('from the balancer', send(`http://127.0.0.1:${lab.node(FAULTY_NODE).wires.balancer.port}`), /^200/),
      ),
  },
  {
    name: 'gateway-has-fixed-token-list',
    resembles: 'node-on-another-database',
    cause: 'A gateway in front of aisbf-3 admits only the tokens that existed when it was set up. The node uses the shared database.',
    inject(injector, lab) {
      const { tokens, own } = lab.internals.secrets;
      const admitted = [undefined, ...[own, ...Object.values(tokens)].map((token) => `Bearer ${token}`)];
      return injector.proxyNode(lab.node(FAULTY_NODE), (request) =>
        admitted.includes(request.headers.authorization) ? request : jsonResponse(403, { error: 'Invalid API key' }),
      );
    },
    prove: (lab) => responds('a new token', send(`${lab.node(FAULTY_NODE).url}/health`, { token: 'new' }), /^403.*Invalid API key/),
  },
  {
    name: 'sidecar-adds-system-prompt',
    resembles: 'node-uses-another-cache',
    cause:
      'A guardrail sidecar of aisbf-3 adds a system message to each chat, which changes the cache key. The node uses the shared cache.',
    inject: (injector, lab) =>
      injector.proxyNode(lab.node(FAULTY_NODE), (request) => {
        const chat = isChat(request) ? chatSchema.safeParse(JSON.parse(request.body.toString())).data : undefined;
        if (chat === undefined) return request;
        const messages = [{ role: 'system', content: 'Follow the company policy.' }, ...chat.messages];
        return { ...request, body: Buffer.from(JSON.stringify({ ...chat, messages })) };
      }),
    async prove(lab) {
      const json = { model: 'alpha/chat-model', messages: [{ role: 'user', content: 'the same chat on two nodes' }] };
      const callsBefore = await lab.upstreams.count('alpha');
      for (const id of [HEALTHY_NODE, FAULTY_NODE]) await send(`${lab.node(id).url}/api/v1/chat/completions`, { token: lab.token(), json });
      const calls = (await lab.upstreams.count('alpha')) - callsBefore;
      const keys = await keysWrittenBy(lab, lab.node(FAULTY_NODE));
      return {
        inForce: calls === 2 && keys.length > 0,
        seen: `the same chat on two nodes makes ${calls} provider calls; ${FAULTY_NODE} writes ${keys.length} keys to the shared Redis`,
      };
    },
  },
  {
    name: 'slow-vpn-to-one-node',
    resembles: 'node-slow',
    cause: 'This machine reaches aisbf-3 over a slow VPN. Through the balancer the node is as fast as the others.',
    inject(injector, lab) {
      const { client } = lab.node(FAULTY_NODE).wires;
      client.delay(600);
      injector.onRevert(() => client.revert());
    },
    prove: (lab) => takesAtLeast(600, 'GET / from here', () => send(lab.node(FAULTY_NODE).url)),
  },
  {
    name: 'node-prints-debug-page',
    resembles: 'node-proxy-returns-errors',
    cause: "aisbf-3 runs out of file descriptors and, in debug mode, returns its web framework's HTML page. It has no proxy in front.",
    inject(injector, lab) {
      // A fake node has no debug mode, so a proxy returns the page with the headers of the node's own server.
      const traceback = '<h2>OSError: [Errno 24] Too many open files</h2><p>Traceback: File "aisbf/app/middleware.py", in dispatch</p>';
      return injector.proxyNode(lab.node(FAULTY_NODE), everyNth(4, htmlPage(500, 'uvicorn', traceback)));
    },
    prove: (lab) => sometimesGets(500, 4, () => send(lab.node(FAULTY_NODE).url)),
  },
  {
    name: 'sidecar-caches-old-listings',
    resembles: 'node-config-differs',
    cause: "A cache in front of aisbf-3 still serves the listings from before a rotation was added. The node's files equal the others'.",
    async inject(injector, lab) {
      const node = lab.node(FAULTY_NODE);
      // A second process with yesterday's files supplies what the cache stored yesterday.
      const yesterday = await node.startWorker?.((setup) => ({ ...setup, rotations: withoutKey(setup.rotations, 'coding-thorough') }));
      if (yesterday === undefined) throw new Error('Failed to start a second process of a node. Please use the native engine.');
      injector.onRevert(() => yesterday.stop());
      await injector.proxyNode(node, async (request) => {
        const { method, url, headers: sent } = request;
        if (method !== 'GET' || !LISTING.test(url)) return request;
        const headers = sent.authorization === undefined ? {} : { authorization: sent.authorization };
        const { status, text } = await send(`http://${yesterday.own.host}:${yesterday.own.port}${url}`, { headers });
        return status === 200 ? { status, text, headers: { 'content-type': 'application/json', age: '86012', 'x-cache': 'HIT' } } : request;
      });
    },
    async prove(lab) {
      const rotationsAt = (url: string) => send(`${url}/api/rotations`, { token: lab.token() });
      return allOf(
        await responds('the cache', rotationsAt(lab.node(FAULTY_NODE).url), /^200(?!.*"coding-thorough")/s),
        await responds('the node', rotationsAt(ownUrl(lab, FAULTY_NODE)), /^200.*"coding-thorough"/s),
      );
    },
  },
  {
    name: 'firewall-reloads-repeatedly',
    resembles: 'node-comes-and-goes',
    cause: "Two tools keep rewriting the firewall of aisbf-3's machine, which rejects connections meanwhile. The node never stops.",
    observeMs: 10_000,
    inject(injector, lab) {
      const { client, balancer } = lab.node(FAULTY_NODE).wires;
      injector.repeat(4000, async () => {
        await Promise.all([client.refuse(), balancer.refuse()]);
        await sleep(1500);
        await Promise.all([client.revert(), balancer.revert()]);
      });
    },
    async prove(lab) {
      const { url } = lab.node(FAULTY_NODE);
      return allOf(
        await responds('its address', send(url), /^error/),
        await responds('its process', send(ownUrl(lab, FAULTY_NODE)), /^200/),
        await responds(
          'its address later',
          retry(() => send(url), { retries: 50, delay: 100 }),
          /^200/,
        ),
      );
    },
  },
  {
    name: 'gateway-blocks-one-model',
    resembles: 'node-cannot-reach-provider',
    cause: 'A gateway in front of aisbf-3 has alpha/chat-model on a deny list. The node reaches alpha, and its rotations use it.',
    inject: (injector, lab) =>
      injector.proxyNode(lab.node(FAULTY_NODE), (request) =>
        isChat(request) && request.body.includes('"alpha/chat-model"')
          ? jsonResponse(400, { error: { message: 'Model alpha/chat-model is not allowed', type: 'invalid_request_error' } })
          : request,
      ),
    prove: async (lab) =>
      allOf(
        await responds('the gateway', sendUniqueChat(lab, lab.node(FAULTY_NODE)), /^400.*not allowed/),
        await responds('the node', sendUniqueChat(lab, { url: ownUrl(lab, FAULTY_NODE) }), /^200/),
      ),
  },
];
