/**
 * Entry of the runtime's thread if all nodes run in that thread. It is the same program, but other functions are called first, so the
 * compiled code that speeds up its start is another file.
 *
 * @module
 */
import './runtime.ts';
