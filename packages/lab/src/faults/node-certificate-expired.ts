import { type NodeTlsProxy, putBehindTls, removeTlsProxies } from './behind-tls.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { tryTlsHandshake } from './observe/certificate.js';

/**
 * Fault: one node's certificate expired 2 days ago, because its renewal did not run. The lab puts a TLS proxy (`front`) before every node.
 * The proof shows that a client rejects this node's certificate as expired, and no other.
 */
export const nodeCertificateExpired = defineFault<readonly NodeTlsProxy[]>({
  id: 'node-certificate-expired',
  title: "a node's certificate has expired",
  released: true,
  at: 'node',
  starting: ({ lab, place: target }) => putBehindTls(lab, target, -2),
  async undo({ lab, place: target }, fronts = []) {
    removeTlsProxies(lab, target, fronts);
  },
  async prove({ place: target }, fronts = []) {
    const handshakes = await Promise.all(fronts.map(tryTlsHandshake));
    const refused = handshakes.filter(({ refusedFor }) => refusedFor !== undefined);
    const [firstRefused] = refused;
    return {
      inForce: refused.length === 1 && firstRefused?.node === target && firstRefused.refusedFor === 'CERT_HAS_EXPIRED',
      seen: `a client rejects the certificates of ${refused.length} of ${handshakes.length} nodes (${refused.map(({ refusedFor }) => refusedFor).join(', ')})`,
    };
  },
  // With only 1 node all requests fail, so the symptom "every other request fails" does not apply.
  expect: (spec, target) =>
    expectedFinding(spec.nodes.length > 1 ? symptoms.everyOtherRequestFails : null, 'node', 'infrastructure', suspect.node(spec, target)),
});
