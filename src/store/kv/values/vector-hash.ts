/**
 * Computes the polynomial of `content-hash.ts` with the processor's vector instructions. For 1 KiB, this is four times as fast, even
 * including the copy into WebAssembly memory.
 *
 * @module
 */
import { loadVectorModule } from '../../vector-module.ts';

/** `vector-hash.wat` as a binary module, in base64; a test compares the two. */
export const MODULE =
  'AGFzbQEAAAABBwFgAn9/AX8DAgEABQQBAQEBBxACBm1lbW9yeQIAA3J1bgAACuMDAeADAgF/Cnv9DIEUfESBFHxEgRR8RIEU' +
  'fEQhAyAMIAH9HAMhDANAIAL9AgMAIQQgBSAD/bUBIAT9qQH9rgEhBSAGIAP9tQEgBP2qAf2uASEGIAL9AgMIIQQgByAD/bUB' +
  'IAT9qQH9rgEhByAIIAP9tQEgBP2qAf2uASEIIAL9AgMQIQQgCSAD/bUBIAT9qQH9rgEhCSAKIAP9tQEgBP2qAf2uASEKIAL9' +
  'AgMYIQQgCyAD/bUBIAT9qQH9rgEhCyAMIAP9tQEgBP2qAf2uASEMIAJBIGoiAiAASQ0ACyAF/Qwbri6gWZb2EeOreGtxXgzd' +
  '/bUBIQUgBv0MazJvEcny6/ezY9VXYenCrP21ASEGIAf9DLsRHaw5aENzgz47AVGlTbL9tQEhByAI/QwLnEgXqWYdwFMMDq1B' +
  'gls0/bUBIQggCf0MWyGd1hlec9gjnRQ3MXCM0/21ASEJIAr9DKvxsOaJvodY88BIISFfYV39tQEhCiAL/Qz7XFU0+fdV/MNH' +
  'p0YRPyxQ/bUBIQsgDP0MS7PmPml6AiaTAQABAQAAAP21ASEMIAUgBv2uASAHIAj9rgH9rgEgCSAK/a4BIAsgDP2uAf2uAf2u' +
  'ASEFIAX9GwAgBf0bAWogBf0bAiAF/RsDamoL';

/** Continues `hash` with the first `end` bytes of `room`. `end` must be a multiple of the block size and greater than 0. */
type HashBlocks = (end: number, hash: number) => number;

export const BLOCK_BYTES = 32;

export const { room, run: hashBlocks } = loadVectorModule<HashBlocks>(MODULE);
