/**
 * `raftkv client`, which scripts start once for each key. The build makes one file of this entry point, without the other commands, because
 * Node.js takes longer to load a hundred shared files than to run the command.
 *
 * @module
 */
import './raftkv.ts';
