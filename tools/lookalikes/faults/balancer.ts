import { startFaultyHttpProxy } from '../../../packages/lab/src/components/net/edge.js';
import { countStreamChunks } from '../../../packages/lab/src/faults/observe/stream.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { EDIT_KEY } from '../injector.js';
import { FAULTY_NODE, type Lookalike } from '../lookalike.js';
import { responds, sometimesGets } from '../proofs.js';
import { everyNth, htmlPage } from '../rule-proxy.js';

const QUEUE_TIMEOUT_MS = 200;
/** HAProxy returns the same page after `timeout queue` as when no server is healthy. */
const HAPROXY_503 = '<html><body><h1>503 Service Unavailable</h1>\nNo server is available to handle this request.\n</body></html>\n';

export const BALANCER_LOOKALIKES: readonly Lookalike[] = [
  {
    name: 'balancer-queue-is-full',
    resembles: 'balancer-fails',
    cause: "Long streams hold all of the balancer's connections to the nodes, so new requests time out in its queue. It ejected no node.",
    inject(injector, lab) {
      lab.balancer.interpose((request, response) => {
        const reject = () => response.writeHead(503, { 'content-type': 'text/html' }).end(HAPROXY_503);
        request.resume().on('end', () => setTimeout(reject, QUEUE_TIMEOUT_MS));
        return true;
      });
      injector.onRevert(() => lab.balancer.interpose(undefined));
    },
    prove: (lab) => responds('the balancer', send(lab.balancer.url), /^503/),
  },
  {
    name: 'two-upstreams-share-a-name',
    resembles: 'balancer-misses-node',
    cause: 'A copied line in the balancer names aisbf-3 "aisbf-2" in the upstream header. Each node gets a third of the requests.',
    inject(injector, { balancer }) {
      balancer.upstreams.put(EDIT_KEY, (upstreams) =>
        upstreams.map((upstream) => (upstream.name === FAULTY_NODE ? { ...upstream, name: 'aisbf-2' } : upstream)),
      );
      injector.onRevert(() => balancer.upstreams.drop(EDIT_KEY));
    },
    async prove(lab) {
      const wire = lab.node(FAULTY_NODE).wires.balancer;
      const connectionsBefore = wire.connections;
      const replies = await Promise.all(lab.nodes.map(() => send(lab.balancer.url)));
      const served = wire.connections - connectionsBefore;
      const named = replies.filter(({ headers }) => Object.values(headers).includes(FAULTY_NODE)).length;
      return { inForce: served > 0 && named === 0, seen: `${FAULTY_NODE} serves ${served} of 3 requests, and ${named} responses name it` };
    },
  },
  {
    name: 'service-port-proxy-fails',
    resembles: 'balancer-returns-errors',
    cause: 'The balancer reaches aisbf-3 through an nginx on its machine, which fails every second request. The balancer relays the 502.',
    inject(injector, lab) {
      const node = lab.node(FAULTY_NODE);
      return injector.proxyNode(node, everyNth(2, htmlPage(502, 'nginx')), [node.wires.balancer]);
    },
    prove: (lab) => sometimesGets(502, 6, () => send(lab.balancer.url)),
  },
  {
    name: 'service-port-proxies-buffer',
    resembles: 'balancer-buffers-streams',
    cause: 'The balancer reaches each node through an nginx on its machine, which buffers streams. The balancer does not buffer.',
    async inject(injector, lab) {
      for (const { own, wires } of lab.nodes) {
        const { endpoint, close } = await startFaultyHttpProxy(own, { kind: 'hold' });
        injector.insertProxy([wires.balancer], own, endpoint.port, close);
      }
    },
    async prove(lab) {
      const { url, wires } = lab.node(FAULTY_NODE);
      const behindBalancer = await countStreamChunks(lab, `http://127.0.0.1:${wires.balancer.port}`);
      const direct = await countStreamChunks(lab, url);
      return { inForce: behindBalancer < direct, seen: `a stream reaches the balancer in ${behindBalancer} pieces, a client in ${direct}` };
    },
  },
];
