/**
 * Logs a user in to etcd. This replaces the login of etcd3 1.1.2, which has two faults. It opens a connection of its own without `grpcOptions`, so
 * it sends the password for a member on loopback through `http_proxy`. And it fails while authentication is off, where etcd's own client goes on
 * without a token (`getToken` in client/v3/client.go).
 *
 * @module
 */
import type { Etcd3, IAuthenticateRequest, IAuthenticateResponse } from 'etcd3';

/** The headers of a gRPC call. */
interface Metadata {
  set(name: string, value: string): void;
}

interface AuthService {
  authenticate(
    request: IAuthenticateRequest,
    options: object,
    done: (error: Error | null, response: IAuthenticateResponse) => void,
  ): void;
}

/** Private parts of an etcd3 client with one host. etcd3 invalidates the metadata when etcd rejects its token. */
interface Pool {
  readonly hosts: readonly [{ getServiceClient(name: 'Auth'): AuthService }];
  authenticator: { getMetadata(): Promise<Metadata>; invalidateMetadata(): void };
}

/**
 * Makes each call of a client carry the user's token. The first call fetches the token.
 *
 * @param etcd a client with one host and without `auth`
 * @param callOptions returns the options for a request of a token
 */
export function logIn(etcd: Etcd3, user: IAuthenticateRequest, callOptions: () => object): void {
  const { pool } = etcd as unknown as { readonly pool: Pool };
  const anonymous = pool.authenticator;
  let current: Promise<Metadata> | null = null;

  const fetchToken = (): Promise<string | null> =>
    new Promise((resolve, reject) => {
      pool.hosts[0].getServiceClient('Auth').authenticate(user, callOptions(), (error, response) => {
        if (error === null) resolve(response.token);
        else if (error.message.includes('authentication is not enabled')) resolve(null);
        else reject(error);
      });
    });

  const fetchMetadata = async (): Promise<Metadata> => {
    const metadata = await anonymous.getMetadata();
    try {
      const token = await fetchToken();
      if (token !== null) metadata.set('token', token);
      return metadata;
    } catch (error) {
      current = null;
      throw error;
    }
  };

  pool.authenticator = {
    getMetadata: () => {
      current ??= fetchMetadata();
      return current;
    },
    invalidateMetadata: () => {
      current = null;
    },
  };
}
