import { uniq } from 'es-toolkit';
import { dataFlag } from '../../judge/result-queries.js';
import { factIfDefined, joinDistinct, listFromFailures, nodeNames } from '../phrases/fact-text.js';
import { showCertificateCommand } from '../phrases/follow-up.js';
import type { FindingDefinition, Match } from './definition.js';

const REISSUE_CHECK =
  'Reissue the certificate: OpenSSL rejects it ({problem}). The whole chain needs SHA-256 or better, and RSA keys of 2048 bits or more.';

/** A client that rejects a certificate gets no response, so these findings match the same failures. */
const LOST_CONNECTIONS = ['node-unreachable', 'node-comes-and-goes', 'balancer-unreachable'] as const;

const COMPARE_INSTANCES =
  'The instances behind the address of {place} may differ, unless the certificate was replaced during the run. Repeat the command below, or run it against each instance, and give all of them the certificate that works.';

function offeredVersions({ failures }: Match): readonly string[] {
  const descriptions = failures.map((judged) => factIfDefined`${judged.test.node} offers ${joinDistinct(judged, 'value')}`);
  return uniq(descriptions.filter((description) => description !== undefined));
}

const inspectCertificate = ({ view, failures: [firstFailure] }: Match): string | undefined =>
  firstFailure && showCertificateCommand(view, firstFailure.test);

export const certificateExpired = {
  id: 'certificate-expired',
  title: 'The certificate of {place} expired on {date}',
  severity: 'critical',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Renew {subject} on {places}, reload the server that uses it, and find out why its renewal did not run.',
  outranks: LOST_CONNECTIONS,
  variants: {
    'every-node': { symptom: null },
    balancer: { layer: 'balancer', symptom: null },
    'several-places': { layer: 'network', symptom: null },
    'some-connections': { title: 'Some connections to {place} get an expired certificate', firstCheck: COMPARE_INSTANCES },
  },
} as const satisfies FindingDefinition;

export const certificateExpiresSoon = {
  id: 'certificate-expires-soon',
  title: 'The certificate of {place} expires in {days}',
  severity: 'warning',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Check whether the certificate on {places} is due for renewal, and whether the last renewal ran.',
  variants: {
    balancer: { layer: 'balancer' },
    'several-places': { layer: 'network' },
  },
} as const satisfies FindingDefinition;

export const certificateUntrusted = {
  id: 'certificate-untrusted',
  title: 'The certificate of {place} is not trusted',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    'Check whether {issuer} is your own authority: if so, declare it (tls.ca). If not, the server lacks an intermediate certificate or uses a self-signed one.',
  outranks: LOST_CONNECTIONS,
  variants: {
    'every-node': { symptom: null },
    balancer: { layer: 'balancer', symptom: null },
    'several-places': { layer: 'network', symptom: null },
    'some-connections': { title: 'Some connections to {place} get an untrusted certificate', firstCheck: COMPARE_INSTANCES },
    defect: { firstCheck: REISSUE_CHECK },
    'every-node-defect': { symptom: null, firstCheck: REISSUE_CHECK },
    'balancer-defect': { layer: 'balancer', symptom: null, firstCheck: REISSUE_CHECK },
    'several-places-defect': { layer: 'network', symptom: null, firstCheck: REISSUE_CHECK },
    'no-issuer': {
      title: 'Missing intermediate certificate or unknown CA at {place}',
      firstCheck:
        'The server sends its certificate without the certificate of {issuer} (`openssl s_client -showcerts`). If that is an intermediate, serve the full chain. If it is your own root CA, declare it (tls.ca).',
    },
  },
} as const satisfies FindingDefinition;

export const certificateWrongName = {
  id: 'certificate-wrong-name',
  title: 'The certificate of {place} does not match its host name',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    'Compare the names in the certificate with the address of {places} in the cluster file. If applications expect another name, declare it as tls.serverName.',
  outranks: LOST_CONNECTIONS,
  variants: {
    'every-node': { symptom: null },
    balancer: { layer: 'balancer', symptom: null },
    'several-places': { layer: 'network', symptom: null },
    'some-connections': { title: 'Some connections to {place} get the wrong certificate', firstCheck: COMPARE_INSTANCES },
  },
} as const satisfies FindingDefinition;

export const tlsDiffers = {
  id: 'tls-differs',
  title: '{suspect} offers {version}, other nodes {majority}',
  severity: 'warning',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Compare the TLS settings in front of this node (versions, a listener without TLS) with those of the others.',
  detect: {
    component: 'node',
    codes: ['tls-differs'],
    // `tie` means that no version has a majority. The variant `no-majority` handles that case.
    where: (judged) => !dataFlag(judged, 'tie'),
    facts: ({ failures }) => [factIfDefined`${nodeNames(failures)} offers ${joinDistinct(failures, 'value')}`],
    next: inspectCertificate,
  },
  values: {
    version: listFromFailures('value'),
    majority: listFromFailures('majority'),
    offers: (match) => offeredVersions(match).join(', '),
  },
  variants: {
    'no-majority': {
      title: 'TLS differs: {offers}',
      detect: {
        component: 'node',
        codes: ['tls-differs'],
        where: (judged) => dataFlag(judged, 'tie'),
        combine: true,
        attribution: 'ambiguous',
        facts: offeredVersions,
        next: inspectCertificate,
      },
    },
  },
} as const satisfies FindingDefinition;
