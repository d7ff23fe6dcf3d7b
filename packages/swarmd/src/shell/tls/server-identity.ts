/** The PEM certificate and key that one end of a TLS connection presents, and the CA that it trusts. */
export interface ServerIdentity {
  readonly certificatePem: string;
  readonly keyPem: string;
  readonly rootPem: string;
}
