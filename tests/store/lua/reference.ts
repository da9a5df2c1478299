/**
 * Runs Debian's `lua5.1` for comparison. One process runs many programs.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { HANG_MS } from '../../helpers/hang-limit.ts';

/** Reads programs as `length newline text`, and prints `length newline output` for each. */
const DRIVER = `
local out
print = function(...)
  for i = 1, select('#', ...) do
    if i > 1 then out[#out + 1] = '\\t' end
    out[#out + 1] = tostring((select(i, ...)))
  end
  out[#out + 1] = '\\n'
end
while true do
  local size = io.read('*l')
  if not size then break end
  out = {}
  local source = io.read(tonumber(size))
  local program, problem = loadstring(source, '=test')
  local ok = false
  if program then ok, problem = pcall(program) end
  if not ok then out[#out + 1] = 'error: ' .. tostring(problem) end
  local text = table.concat(out)
  io.write(#text, '\\n', text)
end
`;

export function isLuaInstalled(): boolean {
  return spawnSync('lua5.1', ['-v']).status === 0;
}

/** Returns the output of each program. An error that ends the program comes last. */
export function runReference(programs: readonly string[]): string[] {
  const input = programs.map(program => `${program.length}\n${program}`).join('');
  const { stdout, status, error } = spawnSync('lua5.1', ['-e', DRIVER], {
    input: Buffer.from(input, 'latin1'),
    maxBuffer: 2 ** 30,
    timeout: HANG_MS,
  });
  if (status !== 0) throw new Error(`lua5.1 ended with ${status}: ${error?.message ?? ''}`);
  const outputs: string[] = [];
  let rest = stdout.toString('latin1');
  while (rest !== '') {
    const end = rest.indexOf('\n');
    const size = Number(rest.slice(0, end));
    outputs.push(rest.slice(end + 1, end + 1 + size));
    rest = rest.slice(end + 1 + size);
  }
  return outputs;
}
