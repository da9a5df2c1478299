/** Memory use of a node without data. */
export const BASE_BYTES = 25 * 1024 * 1024;
