/**
 * The files for building an image of this program and for running one host of a cluster from this image.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { CONFIG_NAME } from './config-files.ts';
import { PROGRAM_ARCHIVE } from './pack.ts';

/** Has the mode 700, which a copy keeps. The folder inside it must be readable for any user of a container. */
export const PRIVATE_FOLDER = 'private';
/** Has the config and its secrets. Compose mounts it as a whole, so the container sees a certificate that a rename has replaced. */
export const MOUNTED_FOLDER = `${PRIVATE_FOLDER}/config`;

/** Returns the text files by name. The build context has only what the image needs, and so no secret. */
export const containerFiles = (config: ClusterConfig): ReadonlyMap<string, string> =>
  new Map([
    ['Dockerfile', dockerfile(config)],
    ['.dockerignore', `*\n!${PROGRAM_ARCHIVE}\n!${MOUNTED_FOLDER}/${CONFIG_NAME}\n`],
    ['compose.yaml', compose(config)],
  ]);

/** Asks `src/cli/serve/health-socket.ts`, which needs no password, certificate or port. */
const HEALTH_CHECK = [
  "let reply = ''",
  "const socket = require('net').connect(process.env.RAFTKV_HEALTH_SOCKET)",
  "socket.on('data', chunk => reply += chunk)",
  "socket.on('end', () => { console.log(reply); process.exitCode = JSON.parse(reply).canServe ? 0 : 1 })",
  "socket.write('health')",
].join('; ');

/** Null with several servers: a machine that lacks the variable would otherwise take the place of the first host. */
const defaultHost = ({ servers }: ClusterConfig): string | null =>
  servers.length > 1 ? null : (servers[0] ?? 'localhost');

/** The shell and Compose read this in the same way. */
function hostVariable(config: ClusterConfig): string {
  const host = defaultHost(config);
  return host === null
    ? `\${RAFTKV_HOST:?set RAFTKV_HOST to the name of this host in the servers of the config}`
    : `\${RAFTKV_HOST:-${host}}`;
}

const dockerfile = (config: ClusterConfig): string => {
  const host = defaultHost(config);
  const ports = Array.from({ length: config.nodesPerServer }, (_, i) => config.portStart + i);
  return `# Runs the nodes of one host: RAFTKV_HOST is its name in the config.
FROM node:26-slim
ADD ${PROGRAM_ARCHIVE} /opt/raftkv/
# Mount the passwords and keys beside the config, as compose.yaml does.
COPY ${MOUNTED_FOLDER}/${CONFIG_NAME} /etc/raftkv/
RUN chmod -R a+rX /opt/raftkv /etc/raftkv && ln -sf /opt/raftkv/bin/raftkv /usr/local/bin/raftkv
# Any other numeric user works too.
RUN mkdir -m 1777 /data && chown 1000:1000 /data
USER 1000:1000
VOLUME /data
EXPOSE ${ports.join(' ')}
${host === null ? '' : `ENV RAFTKV_HOST=${host}\n`}# /dev/shm is writable even if the root file system is read-only.
ENV RAFTKV_HEALTH_SOCKET=/dev/shm/raftkv.sock
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s CMD ["node", "-e", ${JSON.stringify(HEALTH_CHECK)}]
CMD exec /opt/raftkv/bin/raftkv serve /etc/raftkv/${CONFIG_NAME} --host "${hostVariable(config)}" --data /data
`;
};

/** Uses the network of the host, so that the address of a node is the one in the config. `z` lets a container read the mount under SELinux. */
const compose = (config: ClusterConfig): string => `services:
  raftkv:
    build: .
    network_mode: host
    environment:
      RAFTKV_HOST: ${hostVariable(config)}
    volumes:
      - data:/data
      - ./${MOUNTED_FOLDER}:/etc/raftkv:ro,z
    restart: unless-stopped
    stop_grace_period: 60s
volumes:
  data:
`;
