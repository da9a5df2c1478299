/**
 * What the client ports and the links between hosts each demand of their certificates.
 *
 * @module
 */
import { X509Certificate } from 'node:crypto';
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type SecureContext,
} from 'node:tls';
import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import { systemAuthorities } from '../../../base/config/system-authorities.ts';
import {
  authoritiesOf,
  type CertificateFiles,
  certificatesIn,
  datesProblem,
  readKeyPair,
  readMutualTls,
} from './certificate-files.ts';
import type { TlsMaterial } from './shared-certificates.ts';
import { handshakeProblem } from './trial-handshake.ts';

export interface CertificateUse<Material extends TlsMaterial = TlsMaterial> {
  readonly kind: 'client ports' | 'host links';
  readonly files: CertificateFiles;
  /** @throws CertificateError */
  read(): Material;
  /** Resolves with the reason why peers would refuse the material, or with null. @param current what they accept now, if anything */
  tryOut(material: Material, current: Material | null): Promise<string | null>;
  /** Resolves with a warning if only some peers would refuse the material. @param former the material that it replaces */
  doubt?(material: Material, former: Material | null): Promise<string | null>;
}

/**
 * Resolves with the reason why the material should not serve, or with null.
 *
 * @param current the material that it would replace
 */
export async function certificateProblem<Material extends TlsMaterial>(
  use: CertificateUse<Material>,
  material: Material,
  current: Material | null = null,
): Promise<string | null> {
  // Files with invalid dates are no standard. For example, an expired authority of the clients must not block a renewal.
  const isCurrentBad = current !== null && datesProblem(use.files, current) !== null;
  const dates = isCurrentBad ? null : datesProblem(use.files, material);
  if (dates !== null) return dates;
  const refusal = await use.tryOut(material, isCurrentBad ? null : current);
  return refusal === null ? null : `${use.files.certFile} fails a handshake: ${refusal}`;
}

/** @param host name under which the other hosts know this one */
export const linkUse = (files: CertificateFiles, host: string): CertificateUse<Required<TlsMaterial>> => ({
  kind: 'host links',
  files,
  read: () => readMutualTls(files),
  // A host both dials and accepts links.
  tryOut: tls => handshakeProblem({ ...tls, requestCert: true }, { ...tls, host }),
});

/** For the trial of link certificates that are in use. A host with a self-signed certificate may list only its peers in `link_tls_ca`. */
export const trustingItself = <Material extends TlsMaterial>(material: Material): Material => ({
  ...material,
  ca: `${material.ca ?? ''}\n${material.cert}`,
});

type TlsConfig = Pick<ClusterConfig, 'tlsCertFile' | 'tlsKeyFile' | 'tlsCaFile' | 'tlsClients'>;

/** @param config must have `tls_cert` */
export function gatewayUse(config: TlsConfig, host: string): CertificateUse {
  const files = { certFile: config.tlsCertFile, keyFile: config.tlsKeyFile, caFile: config.tlsCaFile };
  return {
    kind: 'client ports',
    files,
    read: () => (config.tlsClients === 'certified' ? readMutualTls(files) : readKeyPair(files)),
    tryOut: (material, current) => tryAsClient(material, current, authoritiesOf(files, material), host),
    async doubt(material, former) {
      const { cert, key } = material;
      const ca = authoritiesOf(files, material);
      if (ca === '') {
        return isShorter(certificatesIn(cert), certificatesIn(former?.cert ?? ''))
          ? `${files.certFile} has a shorter chain than before: if clients refuse it, append its intermediate certificate`
          : null;
      }
      const refusal = await handshakeProblem({ cert, key }, { ca, host });
      return (
        refusal &&
        `a client that connects to ${host} and trusts only ${files.caFile} refuses ${files.certFile}: ${refusal}`
      );
    },
  };
}

/** Parsing the authorities of the system is slow, and the holder retries refused files at each check. */
let systemContext: SecureContext | null = null;

/**
 * The server knows neither all authorities of its clients, nor the names that they use. So it demands the name `host` only if the current
 * certificate has it. A chain of an unknown authority passes if it is valid in itself, and has not lost an intermediate that it needs.
 */
async function tryAsClient(
  { cert, key }: TlsMaterial,
  current: TlsMaterial | null,
  ca: string,
  host: string,
): Promise<string | null> {
  const isNamed =
    current !== null &&
    checkServerIdentity(host, new X509Certificate(current.cert).toLegacyObject()) === undefined;
  const tryWith = (trust: ConnectionOptions): Promise<string | null> =>
    handshakeProblem(
      { cert, key },
      { ...trust, checkServerIdentity: (_, peer) => (isNamed ? checkServerIdentity(host, peer) : undefined) },
    );
  if (ca !== '' && (await tryWith({ ca })) === null) return null;
  const chain = certificatesIn(cert);
  const before = certificatesIn(current?.cert ?? '');
  // Clients that trust the issuer ignore unrelated certificates in the file. So those are a fault only in the place of a real chain.
  const mayStandAlone = chain.length === 1 || !(hasIssuer(chain) || hasIssuer(before));
  const anchors = chain.filter((one, at) => at > 0 || mayStandAlone || isRoot(one));
  const problem =
    (await tryWith({ ca: anchors.map(String), allowPartialTrustChain: true })) ??
    lostIntermediate(chain, before);
  if (problem === null) return null;
  systemContext ??= createSecureContext({ ca: systemAuthorities() });
  return (await tryWith({ secureContext: systemContext })) === null ? null : problem;
}

const isRoot = ({ subject, issuer }: X509Certificate): boolean => subject === issuer;

type Chain = readonly X509Certificate[];

const hasSigned = (issuer: X509Certificate, chain: Chain): boolean =>
  chain.some(one => one.checkIssued(issuer) && one.verify(issuer.publicKey));

const hasIssuer = (chain: Chain): boolean => chain.slice(1).some(one => hasSigned(one, chain.slice(0, 1)));

const isShorter = (chain: Chain, before: Chain): boolean =>
  !chain.some(isRoot) && chain.length < before.filter(one => !isRoot(one)).length;

/** Only the chain before can show that a missing issuer is an intermediate. An unknown issuer may be an authority that clients trust. */
function lostIntermediate(chain: Chain, before: Chain): string | null {
  const lost = before.find(
    one => !isRoot(one) && hasSigned(one, chain) && !chain.some(({ subject }) => subject === one.subject),
  );
  if (lost === undefined) return null;
  return `an intermediate certificate is missing; append the certificate of ${lost.subject.replaceAll('\n', ', ')} to the file`;
}
