/**
 * What the manual says about faults and their undo, as a list of the faults that were set. It shares no code with the product.
 *
 * @module
 */

export interface Holder {
  readonly host: number;
  /** The model's time at the beginning of this lease or `random` command. */
  readonly since: number;
}

interface Fault {
  /** `drop 0 1`, `delay 0 1`, `disk 2`, `state 2` and so on. */
  readonly slot: string;
  readonly value: number;
  readonly at: number;
  /** Null: a plain fault. */
  readonly random: Holder | null;
}

export const [PAUSED, KILLED] = [1, 2];
const LINK_FAULTS = ['drop', 'delay', 'duplicate', 'reorder', 'clog'] as const;

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const isLink = (slot: string): boolean => slot.split(' ').length === 3;

export class FaultModel {
  now = 0;
  size: number;
  members: readonly number[];
  /** Oldest first. */
  #faults: Fault[] = [];

  constructor(size: number) {
    this.size = size;
    this.members = range(size);
  }

  /** The newest plain fault counts, unless a random one is stronger. */
  valueOf(slot: string): number {
    const faults = this.#faults.filter(fault => fault.slot === slot);
    const plain = faults.findLast(({ random }) => random === null)?.value ?? 0;
    return Math.max(plain, ...faults.map(({ random, value }) => (random === null ? 0 : value)));
  }

  inState(...states: readonly number[]): readonly number[] {
    return this.members.filter(node => states.includes(this.valueOf(`state ${node}`)));
  }

  /** @param line names its nodes by number */
  apply(line: string, random: Holder | null = null): void {
    const [verb = '', first = '*', second = '', third = '1'] = line.split(' ');
    const nodes = first === '*' ? range(this.size) : first.split(',').map(Number);
    const set = (slot: string, value: number): void => this.#set(slot, value, random, value === 0);
    const pairs = range(this.size).flatMap(from =>
      range(this.size).flatMap(to => (from === to ? [] : [[from, to] as const])),
    );
    const touching = pairs.filter(pair => pair.some(node => nodes.includes(node)));
    const state = { kill: KILLED, pause: PAUSED, revive: 0, resume: 0 }[verb];
    if (state !== undefined) for (const node of nodes) set(`state ${node}`, state);
    else if (verb === 'disk') set(`disk ${first}`, second === 'ok' ? 0 : Number.parseFloat(third));
    else if (verb === 'clock') set(`clock ${first}`, Math.abs(Number.parseFloat(second)));
    else if (verb === 'isolate') for (const pair of touching) set(`drop ${pair.join(' ')}`, 1);
    else if (verb === 'heal')
      for (const pair of touching) for (const name of LINK_FAULTS) set(`${name} ${pair.join(' ')}`, 0);
    else if (verb === 'partition') {
      const groups = line
        .slice(verb.length)
        .split('|')
        .map(group => group.split(',').map(Number));
      for (const pair of pairs) {
        const isInside = groups.some(group => pair.every(node => group.includes(node)));
        this.#set(`drop ${pair.join(' ')}`, isInside ? 0 : 1, random, false);
      }
    } else {
      const name = verb === 'edit' || verb === 'cut' ? 'drop' : verb;
      for (const [from, to] of pairs)
        if (nodes.includes(from) && ['*', String(to)].includes(second))
          set(`${name} ${from} ${to}`, third === 'off' ? 0 : Number.parseFloat(third));
    }
  }

  #set(slot: string, value: number, random: Holder | null, isRepair: boolean): void {
    if (random === null)
      this.#faults = this.#faults.filter(old => old.slot !== slot || (old.random === null && !isRepair));
    if (!isRepair) this.#faults.push({ slot, value, at: this.now, random });
  }

  lift(random: Holder): void {
    this.#faults = this.#faults.filter(fault => fault.random !== random);
  }

  /** A lease knows only the `random` commands of its own host. So it also repairs the nodes that those of other hosts have hit. */
  expire({ since, host }: Holder): void {
    this.#faults = this.#faults.filter(
      ({ slot, at, random }) => at < since || (random !== null && (random.host === host || isLink(slot))),
    );
  }

  /** A link of the new node gets what all links of its other end share, as if the node had been there all the time. */
  addNode(): void {
    const node = this.size++;
    for (const name of LINK_FAULTS)
      for (const old of range(node))
        for (const slotOf of [
          (peer: number) => `${name} ${old} ${peer}`,
          (peer: number) => `${name} ${peer} ${old}`,
        ]) {
          const slots = range(node)
            .filter(peer => peer !== old)
            .map(slotOf);
          const faults = this.#faults.filter(({ slot }) => slots.includes(slot));
          for (const { at, random } of faults) {
            const then = faults.filter(fault => fault.random === random && fault.at <= at);
            const value = Math.min(
              ...slots.map(slot => then.findLast(fault => fault.slot === slot)?.value ?? 0),
            );
            this.#faults.push({ slot: slotOf(node), value, at, random });
          }
        }
    this.#faults.sort((one, other) => one.at - other.at);
  }
}
