import { type NodeTlsProxy, putBehindTls, removeTlsProxies } from './behind-tls.js';
import { defineFault } from './define-fault.js';
import { expectedWarning, suspect } from './expect.js';
import { tryTlsHandshake } from './observe/certificate.js';

const DAYS_LEFT = 5;
const WEEK_MS = 7 * 86_400_000;

/**
 * Fault: one node's certificate expires within days, which affects no client yet. The lab puts a TLS proxy (`front`) before every node.
 * The proof shows that all certificates are accepted and that only this one expires within a week.
 */
export const nodeCertificateExpiresSoon = defineFault<readonly NodeTlsProxy[]>({
  id: 'node-certificate-expires-soon',
  title: "a node's certificate expires within days",
  released: true,
  at: 'node',
  starting: ({ lab, place: target }) => putBehindTls(lab, target, DAYS_LEFT),
  async undo({ lab, place: target }, fronts = []) {
    removeTlsProxies(lab, target, fronts);
  },
  async prove({ place: target }, fronts = []) {
    const handshakes = await Promise.all(fronts.map(tryTlsHandshake));
    const expiring = handshakes.filter(({ ends }) => ends !== undefined && ends.getTime() < Date.now() + WEEK_MS);
    return {
      inForce: expiring.length === 1 && expiring[0]?.node === target && handshakes.every(({ refusedFor }) => refusedFor === undefined),
      seen: `clients accept all ${handshakes.length} certificates; ${expiring.length} expire within a week`,
    };
  },
  expect: (spec, target) => expectedWarning(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
