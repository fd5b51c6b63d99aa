export type CertificateDefect = 'certificate-expired' | 'certificate-wrong-name' | 'certificate-untrusted' | 'certificate-expires-soon';

export interface TlsKind {
  readonly code: CertificateDefect | 'tls-differs';
  readonly data: {
    /** These 4 fields describe the reported certificate: the server's own, or one that issued it. */
    readonly subject: string;
    readonly issuer: string;
    readonly validTo: string;
    readonly fingerprint: string;
    /** The days until the certificate expires. Negative if it has expired. */
    readonly daysLeft: number;
    /** The negotiated TLS version. */
    readonly protocol: string;
    /** The server asked for a client certificate. */
    readonly asksForCertificate: boolean;
    /** The minimum number of days that must be left. */
    readonly minDays: number;
    /** The defects other than the one in `code`. */
    readonly also: readonly CertificateDefect[];
    /** OpenSSL's error code for an untrusted certificate. */
    readonly problem: string;
    /** The TLS version that the node offers, or "no TLS". */
    readonly value: string;
    /** The TLS version that most nodes offer. Null if there is no majority. */
    readonly majority: string | null;
    /** True if no version has a majority. */
    readonly tie: boolean;
    /** The nodes, grouped by the TLS version (`value`) that they offer. */
    readonly groups: readonly { readonly value: string; readonly nodes: readonly string[] }[];
  };
}
