/**
 * The client that the command line, the terminal UI and the harness use to communicate with nodes over TCP.
 *
 * @module
 */
export { ClientError } from './client-error.ts';
export { ClusterClient } from './cluster-client.ts';
export { ClientConnection, connect, type NodeAddress } from './connection.ts';
export { controlPortsOf } from './control-ports.ts';
export { findNode } from './find-node.ts';
export { type ClientReply, type PlainReply, plain } from './reply.ts';
export type { ClientArgument } from './request.ts';
export { checkNobodyAccepts, choosePorts, PortTaken, startAtPorts } from './taken-ports.ts';
