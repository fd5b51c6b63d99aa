import { defineFault, expectedFinding, nodeUrls, send, suspect, symptoms } from '../toolkit.js';

const TIMEOUT_MS = 2000;

/** Sends an invalid chat, which the node echoes in its error. Returns the response's length, or undefined if none arrives. */
async function requestLongResponse(url: string, token: string, bytes: number): Promise<number | undefined> {
  const json = { padding: 'x'.repeat(bytes) };
  const reply = await send(`${url}/api/v1/chat/completions`, { json, token, timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  return reply?.text.length;
}

/** A router in front of a node has too small an MTU, so long responses stall. */
export const nodeLosesLongResponses = defineFault({
  id: 'node-loses-long-responses',
  title: 'long responses of a node never arrive',
  worksOnRealNodes: true,
  targetKind: 'node',
  randomParameters: { bytes: { min: 600, max: 8000, integer: true } },
  async injectAfterNodesStart({ lab, target, parameter }) {
    const { wires } = lab.node(target);
    for (const proxy of [wires.client, wires.balancer]) proxy.loseLongResponses(Math.round(parameter('bytes')));
  },
  async revert({ lab, target }) {
    const { wires } = lab.node(target);
    await Promise.all([wires.client.revert(), wires.balancer.revert()]);
  },
  async proveActive({ lab, target, parameter }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const limitBytes = Math.round(parameter('bytes'));
    const configuredTokens = lab.node(target).setup.current().aisbf.auth.tokens;
    const [token = ''] = configuredTokens;
    const directLength = await requestLongResponse(directUrl, token, limitBytes);
    const proxiedLength = await requestLongResponse(proxiedUrl, token, limitBytes);
    const shortReply = await send(`${proxiedUrl}/`, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
    const isLongResponseLost = directLength !== undefined && proxiedLength === undefined;
    return {
      isActive: isLongResponseLost && shortReply?.status === 200,
      observed: `a response of more than ${limitBytes} bytes: ${directLength ?? 'no'} bytes on its own port, ${proxiedLength ?? 'no'} bytes on the clients' port; a short one gets ${shortReply?.status ?? 'nothing'} there`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
