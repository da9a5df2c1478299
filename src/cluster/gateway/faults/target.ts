/**
 * What the patterns of client faults are matched against.
 *
 * @module
 */

/** The properties of a client that patterns match. */
export interface ClientFacts {
  readonly name: string;
  /** Address of the client as `host:port`. */
  readonly address: string;
  readonly user: { readonly name: string } | null;
}

/** The properties of a command that patterns match. */
export interface TargetCommand {
  /** Command name in lower case. */
  readonly name: string;
  /** Subcommand in lower case; empty if the command has only one word. */
  readonly subcommand: string;
  readonly keys: readonly string[];
}
