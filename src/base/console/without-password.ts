/**
 * Removes credentials from store addresses, so that they can be shown in errors, reports and files.
 *
 * @module
 */

/** Removes user and password. A password that was not escaped correctly may contain `/` or `@`. */
export const withoutPassword = (text: string): string =>
  text.replace(/(\b[a-z][\w+.-]*:\/+).*@|^[^\s:=]*:.*@/is, '$1…@');
