import { expect, test } from 'vitest';
import { context } from '../../../../testing/checks/context.js';
import { unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, instead, type Where } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { stored } from '../../../../testing/stored/records.js';
import { goesRed, type Red } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { destinationName } from '../../../model/key.js';
import type { Certificate, TlsResponse } from '../../../model/observation.js';
import { tls } from './check.js';

/** A lab on 2026-12-24 whose nodes use TLS. The certificates of A and B are valid, and that of C expires soon. */
const record = 'node-certificate-expires-soon@aisbf-3';
const [A, B, C] = [namedIn(record, 'aisbf-1'), namedIn(record, 'aisbf-2'), namedIn(record, 'aisbf-3')];
const ended = '2026-12-22T12:00:00.000Z';
const soon = '2026-12-29T12:00:00.000Z';
const far = '2028-01-01T00:00:00.000Z';

const { nodes, entry, neighbours } = stored(record).started.cluster;
const neighbour = neighbours[0]?.name;
/** The balancer and the neighbour have TLS too. */
const everywhere: Partial<Cluster> = {
  entry: { ...entry, url: 'https://balancer' },
  neighbours: neighbours.map((one) => ({ ...one, ...(one.probe && { probe: { ...one.probe, url: 'https://neighbour' } }) })),
};

const certificate = (name: string, validTo: string): Certificate => ({
  subject: `CN=${name}`,
  issuer: 'CN=Company CA',
  altNames: [`DNS:${name}`],
  validFrom: '2025-12-01T00:00:00.000Z',
  validTo,
  fingerprint: `of ${name} until ${validTo}`,
});

const handshakeWith =
  (place: string): Where =>
  (request) =>
    request.kind === 'tls' && destinationName(request.to) === place;

const good = stored(record).observations.find((one) => handshakeWith(A)(one.question, one));

/** Overrides fields of the handshake with a destination. Destinations that the record lacks get a copy of A's handshake. */
const shows =
  (place: string, change: Partial<TlsResponse>): Edit =>
  (one) => {
    const { outcome } = one.outcome.kind === 'withheld' ? (good ?? one) : one;
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'tls') return undefined;
    return { outcome: { kind: 'answered', answer: { ...outcome.answer, ...(handshakeWith(place)(one.question, one) ? change : {}) } } };
  };

const reds: readonly Red[] = [
  {
    fault: "a node's certificate has expired",
    test: `${B}/-/-/-/-`,
    code: 'certificate-expired',
    data: { daysLeft: -2, validTo: ended, subject: `CN=${B}`, also: [] },
    stillGreen: [`${A}/-/-/-/-`, '-/-/-/balancer/-', `${A}/-/-/-/offer`],
    cluster: everywhere,
    edits: [shows(B, { chain: [certificate(B, ended)], untrusted: 'CERT_HAS_EXPIRED' })],
  },
  {
    fault: 'an intermediate certificate has expired',
    test: `${B}/-/-/-/-`,
    code: 'certificate-expired',
    data: { subject: 'CN=Middle' },
    stillGreen: [`${A}/-/-/-/-`],
    edits: [shows(B, { chain: [certificate(B, far), certificate('Middle', ended)], untrusted: 'CERT_HAS_EXPIRED' })],
  },
  {
    fault: "the balancer's certificate expires in 5 days",
    test: '-/-/-/balancer/-',
    code: 'certificate-expires-soon',
    data: { daysLeft: 5, minDays: 14 },
    stillGreen: [`${A}/-/-/-/-`],
    cluster: everywhere,
    edits: [shows('balancer', { chain: [certificate('balancer', soon)] })],
  },
  {
    fault: 'an issuing certificate expires in 5 days',
    test: `${A}/-/-/-/-`,
    code: 'certificate-expires-soon',
    data: { daysLeft: 5, subject: 'CN=Middle' },
    edits: [shows(A, { chain: [certificate(A, far), certificate('Middle', soon)] })],
  },
  {
    fault: 'a certificate for another name that also expires soon',
    test: `${C}/-/-/-/-`,
    code: 'certificate-wrong-name',
    data: { also: ['certificate-expires-soon'] },
    edits: [shows(C, { wrongName: `Host: ${C}. is not in the cert` })],
  },
  {
    fault: 'a neighbour has a certificate from an unknown issuer',
    test: `-/-/-/-/${neighbour}`,
    code: 'certificate-untrusted',
    data: { problem: 'DEPTH_ZERO_SELF_SIGNED_CERT', issuer: 'CN=aisbf-check lab authority' },
    stillGreen: [`${A}/-/-/-/-`, '-/-/-/balancer/-'],
    cluster: everywhere,
    edits: [shows(`neighbour:${neighbour}`, { untrusted: 'DEPTH_ZERO_SELF_SIGNED_CERT' })],
  },
  {
    fault: "a node's TLS version is not compared because its certificate is invalid",
    test: `${B}/-/-/-/offer`,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'certificate-not-accepted' },
    stillGreen: [`${A}/-/-/-/offer`],
    edits: [shows(B, { protocol: 'TLSv1.2', untrusted: 'DEPTH_ZERO_SELF_SIGNED_CERT' })],
  },
  {
    fault: 'a node offers an older version',
    test: `${B}/-/-/-/offer`,
    code: 'tls-differs',
    data: { value: 'TLSv1.2', majority: 'TLSv1.3', tie: false },
    stillGreen: [`${A}/-/-/-/offer`, `${C}/-/-/-/offer`, `${B}/-/-/-/-`],
    edits: [shows(B, { protocol: 'TLSv1.2' })],
  },
  {
    fault: 'a node offers no TLS where others do',
    test: `${C}/-/-/-/offer`,
    code: 'tls-differs',
    data: { value: 'no TLS' },
    cluster: { nodes: nodes.map((node) => (node.id === C ? { ...node, url: `http://${C}` } : node)) },
    stillGreen: [`${A}/-/-/-/offer`, `${B}/-/-/-/-`],
  },
  {
    fault: 'of two nodes one offers another version',
    test: `${A}/-/-/-/offer`,
    code: 'tls-differs',
    data: { tie: true, majority: null },
    cluster: { nodes: nodes.slice(0, 2) },
    edits: [shows(B, { protocol: 'TLSv1.2' })],
  },
  {
    fault: 'a node does not respond',
    test: `${B}/-/-/-/-`,
    code: 'no-answer',
    stillGreen: [`${A}/-/-/-/-`, `${A}/-/-/-/offer`],
    edits: [instead(handshakeWith(B), unanswered('refused'))],
  },
  ...[
    { fault: 'no certificate is shown', chain: [] },
    { fault: 'a certificate has invalid dates', chain: [certificate(B, 'tomorrow')] },
  ].map(
    ({ fault, chain }): Red => ({
      fault,
      test: `${B}/-/-/-/-`,
      status: 'unknown',
      code: 'inconclusive',
      data: { because: 'no-certificate' },
      edits: [shows(B, { chain })],
    }),
  ),
];

goesRed(
  tls,
  reds.map((red) => ({ ...red, record })),
);

test('ignores an expired certificate that the chain does not need', () => {
  const edits = [shows(A, { chain: [certificate(A, far), certificate('Old Root', ended)] })];
  const { results } = rerun({ record: stored(record), checks: [tls], edits });
  expect(results.get(`tls/${A}/-/-/-/-`)).toMatchObject({ status: 'pass', data: { subject: `CN=${A}` } });
});

test('does not apply without an https address', () => {
  const plain = context({ entry: { url: 'http://b' }, nodes: [{ id: 'n1', url: 'http://n1' }], neighbours: [] });
  expect(tls.notApplicable(plain)).toMatch(/no https address/);
});
