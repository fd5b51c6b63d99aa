import {
  defineFault,
  expectedFinding,
  type NodeTlsProxy,
  putBehindTls,
  removeTlsProxies,
  suspect,
  symptoms,
  tryTlsHandshake,
} from '../toolkit.js';

const DAYS_SINCE_EXPIRY = 2;

export const nodeCertificateExpired = defineFault<readonly NodeTlsProxy[]>({
  id: 'node-certificate-expired',
  title: "a node's certificate has expired",
  worksOnRealNodes: true,
  targetKind: 'node',
  injectBeforeNodesStart: ({ lab, target }) => putBehindTls(lab, target, -DAYS_SINCE_EXPIRY),
  async revert({ lab, target }, tlsProxies = []) {
    removeTlsProxies(lab, target, tlsProxies);
  },
  async proveActive({ target }, tlsProxies = []) {
    const handshakes = await Promise.all(tlsProxies.map(tryTlsHandshake));
    const refused = handshakes.filter(({ errorCode }) => errorCode !== undefined);
    const [firstRefused] = refused;
    const isOnlyTargetRefused = refused.length === 1 && firstRefused?.node === target;
    return {
      isActive: isOnlyTargetRefused && firstRefused.errorCode === 'CERT_HAS_EXPIRED',
      observed: `a client rejects the certificates of ${refused.length} of ${handshakes.length} nodes (${refused.map(({ errorCode }) => errorCode).join(', ')})`,
    };
  },
  // With only 1 node all requests fail, so the symptom "every other request fails" does not apply.
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: labSpec.nodes.length > 1 ? symptoms.everyOtherRequestFails : undefined,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
