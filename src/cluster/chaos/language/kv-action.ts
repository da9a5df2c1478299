/**
 * A parsed key command.
 *
 * @module
 */

export type KvAction =
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'del'; readonly key: string }
  | { readonly kind: 'cas'; readonly key: string; readonly old: string; readonly new: string }
  | { readonly kind: 'incr'; readonly key: string }
  | { readonly kind: 'scan'; readonly prefix: string }
  | { readonly kind: 'redis'; readonly args: readonly string[] };
