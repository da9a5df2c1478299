/**
 * Cuts a collection down to the elements that a call names. A dry run on that excerpt neither searches a long list nor copies a large set.
 *
 * @module
 */
import type { Command } from '../../store/kv/execution/command.ts';
import { hasTrait } from '../../store/kv/execution/usage.ts';
import { ListValue } from '../../store/kv/values/list-value.ts';
import { SetValue } from '../../store/kv/values/set-value.ts';
import type { Value } from '../../store/kv/values/value-types.ts';

const itemsOfLists = new WeakMap<ListValue, SetValue>();

function itemsOf(list: ListValue): SetValue {
  const items = new SetValue();
  for (const item of list.texts()) items.add(item);
  return items;
}

/** Returns a value that the call changes exactly if it changes the given one. A given list must never change afterwards. */
export function excerptFor(command: Command, args: readonly string[], value?: Value): Value | undefined {
  if (!hasTrait(command, 'seeks-element') || typeof value !== 'object' || value.type !== command.family)
    return value;
  if (value.type !== 'list' && value.type !== 'set') return value;
  const elements = value.type === 'set' ? value : itemsOfLists.getOrInsertComputed(value, itemsOf);
  const excerpt = value.type === 'set' ? new SetValue() : new ListValue();
  // A collection is never empty, so one element that is no argument stands for the rest.
  excerpt.addTexts([...args.filter(word => elements.has(word)), `${args.join('')}.`]);
  return excerpt;
}
