import forge from 'node-forge';

const { pki } = forge;
const DAY_MS = 86_400_000;

export interface Pems {
  readonly cert: string;
  readonly key: string;
}

/** Returns a self-signed certificate for a name or address. It was issued `ageDays` ago and is valid for 30 days. */
export function certificateFor(name: string, ageDays: number): Pems {
  const { publicKey, privateKey } = pki.rsa.generateKeyPair(2048);
  const cert = Object.assign(pki.createCertificate(), {
    publicKey,
    serialNumber: `01${forge.util.bytesToHex(forge.random.getBytesSync(8))}`,
  });
  cert.validity.notBefore = new Date(Date.now() - ageDays * DAY_MS);
  cert.validity.notAfter = new Date(Date.now() + (30 - ageDays) * DAY_MS);
  cert.setSubject([{ name: 'commonName', value: name }]);
  cert.setIssuer(cert.subject.attributes);
  cert.setExtensions([
    { name: 'basicConstraints', cA: true },
    { name: 'subjectAltName', altNames: [name === '127.0.0.1' ? { type: 7, ip: name } : { type: 2, value: name }] },
  ]);
  cert.sign(privateKey, forge.md.sha256.create());
  return { cert: pki.certificateToPem(cert), key: pki.privateKeyToPem(privateKey) };
}
