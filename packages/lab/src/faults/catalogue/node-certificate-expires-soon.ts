import { defineFault, expectedWarning, type NodeTlsProxy, putBehindTls, removeTlsProxies, suspect, tryTlsHandshake } from '../toolkit.js';

const DAYS_LEFT = 5;
const WEEK_MS = 7 * 86_400_000;

export const nodeCertificateExpiresSoon = defineFault<readonly NodeTlsProxy[]>({
  id: 'node-certificate-expires-soon',
  title: "a node's certificate expires within days",
  worksOnRealNodes: true,
  targetKind: 'node',
  injectBeforeNodesStart: ({ lab, target }) => putBehindTls(lab, target, DAYS_LEFT),
  async revert({ lab, target }, tlsProxies = []) {
    removeTlsProxies(lab, target, tlsProxies);
  },
  async proveActive({ target }, tlsProxies = []) {
    const handshakes = await Promise.all(tlsProxies.map(tryTlsHandshake));
    const expiring = handshakes.filter(({ expiresAt }) => expiresAt !== undefined && expiresAt.getTime() < Date.now() + WEEK_MS);
    const isOnlyTargetExpiring = expiring.length === 1 && expiring[0]?.node === target;
    const areAllAccepted = handshakes.every(({ errorCode }) => errorCode === undefined);
    return {
      isActive: isOnlyTargetExpiring && areAllAccepted,
      observed: `clients accept all ${handshakes.length} certificates; ${expiring.length} expire within a week`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
