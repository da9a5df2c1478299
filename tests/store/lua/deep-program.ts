/**
 * Random Lua programs that run deep. Each expression has the type that its place needs, so a program usually runs to its end: through nested loops,
 * recursion, closures, metamethods and calls with any number of values. Wrong types occur only inside `pcall`.
 *
 * @module
 */

type Type = 'number' | 'text' | 'table' | 'function' | 'any';

interface Name {
  readonly name: string;
  readonly type: Type;
}

/** `O` is an object with a handler for every event. `down` recurses so deep that its calls move to the heap. */
const HEAD = `local fuel = 40
local M = {}
local O = setmetatable({}, M)
for _, event in ipairs({'add', 'sub', 'mul', 'div', 'mod', 'pow', 'unm', 'concat', 'index', 'call'}) do
  M['__' .. event] = function(a, b) return #event + #type(a) - #type(b) end
end
M.__eq = function() return fuel % 2 == 0 end
M.__lt = M.__eq
M.__newindex = function(_, key, value) print(key, value) end
local long = string.rep('x', 300)
local function many(n) return unpack({1, 'b', nil, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18}, 1, n) end
local function down(n) if n < 1 then return 0 end return 1 + down(n - 1) end
local holder = {count = 0, inner = {list = {1, 2, 3}}}
function holder:add(...) self.count = self.count + select('#', ...) return self, ... end
local function old(first, ...) return arg.n, arg[1], first end
G = 0
`;
const NUMBERS = ['0', '1', '2', '3', '7', '(-1)', '0.1', '2.5', '1e15', '(0 * -1)', '("10" + 0)'];
const TEXTS = ['""', '"a"', '"12"', '"\\"); throw 1; //"', '"$k{}\\n`"', '"\\0\\255"', 'long'];
const TYPES: readonly Type[] = ['number', 'number', 'text', 'table', 'function', 'any'];
const MAX_DEPTH = 3;

export class DeepProgram {
  readonly #draw: (bound: number) => number;
  #names: Name[] = [];
  #count = 0;
  #blockDepth = 0;
  #valueDepth = 0;
  #isInLoop = false;
  #hasVarargs = true;

  constructor(draw: (bound: number) => number) {
    this.#draw = draw;
  }

  text(): string {
    return `${HEAD}${this.#block(10 + this.#draw(10))}print(G, holder.count, fuel)`;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#draw(items.length)] as Item;
  }

  #declare(type: Type): string {
    const name = `v${++this.#count}`;
    this.#names.push({ name, type });
    return name;
  }

  /** Returns a variable that is in scope, or undefined. */
  #variable(type: Type): string | undefined {
    const names = this.#names.filter(each => each.type === type);
    return names.length === 0 ? undefined : this.#pick(names).name;
  }

  #scoped(make: () => string, isInLoop = this.#isInLoop, hasVarargs = this.#hasVarargs): string {
    const outer = [this.#names.length, this.#isInLoop, this.#hasVarargs] as const;
    [this.#isInLoop, this.#hasVarargs] = [isInLoop, hasVarargs];
    this.#blockDepth++;
    const text = make();
    this.#blockDepth--;
    [this.#names.length, this.#isInLoop, this.#hasVarargs] = outer;
    return text;
  }

  #block(statements = 1 + this.#draw(3)): string {
    return Array.from({ length: statements }, () => `${this.#statement()};\n`).join('');
  }

  #loop(head: () => string, end = 'end'): string {
    return this.#scoped(() => `${head()}\n${this.#block()}${end}`, true);
  }

  #statement(): string {
    const simple = [
      () => {
        const type = this.#pick(TYPES);
        const value = this.#value(type);
        return `local ${this.#declare(type)} = ${value}`;
      },
      () => {
        const values = this.#list();
        return `local ${this.#declare('any')}, ${this.#declare('any')}${values === '' ? '' : ` = ${values}`}`;
      },
      () => {
        const type = this.#pick(TYPES);
        return `${this.#variable(type) ?? 'H'} = ${this.#value(type)}`;
      },
      () =>
        `G, (${this.#value('table')})[${this.#key()}], ${this.#variable('any') ?? 'O.x'} = G + 1, 2, ${this.#all()}`,
      () => `(${this.#value('table')})[${this.#key()}] = ${this.#value('any')}`,
      () => `print(${this.#list()})`,
      () => `print(pcall(function(...) ${this.#scoped(() => this.#mistake(), false, true)} end))`,
      () => (this.#isInLoop ? `if ${this.#condition()} then break end` : `print(${this.#condition()})`),
    ];
    const inner = (): string => this.#scoped(() => this.#block());
    const nested = [
      () =>
        `if ${this.#condition()} then\n${inner()}elseif ${this.#condition()} then\n${inner()}else\n${inner()}end`,
      () => `do\n${inner()}end`,
      () =>
        this.#loop(
          () =>
            `for ${this.#declare('number')} = ${this.#pick(['1, 3', '3, 1, -1', '"1", 2', '0.1, 0.7, 0.3'])} do`,
        ),
      () => {
        const walk = `${this.#pick(['ipairs', 'pairs'])}(${this.#tableText()})`;
        return this.#loop(
          () => `for ${this.#declare('any')}, ${this.#declare('any')}, ${this.#declare('any')} in ${walk} do`,
        );
      },
      () => `local i = 0 ${this.#loop(() => 'while i < 3 do i = i + 1')}`,
      () => `do local j = 0 ${this.#loop(() => 'repeat j = j + 1 local done = j > 2', 'until done')} end`,
      () => {
        const name = this.#declare('function');
        return `local function ${name}${this.#body()}; print(${name}(${this.#list()}))`;
      },
      () => `print(coroutine.resume(coroutine.create(${this.#value('function')}), ${this.#all()}))`,
    ];
    return this.#pick(this.#blockDepth < MAX_DEPTH ? [...simple, ...nested] : simple)();
  }

  /** The fuel ends every recursion. The first result is a number. */
  #body(): string {
    const hasVarargs = this.#draw(2) === 0;
    const body = (): string => {
      const parameters = [this.#declare('any'), this.#declare('any'), ...(hasVarargs ? ['...'] : [])];
      const guard = 'fuel = fuel - 1 if fuel < 0 then return 0 end';
      const block = this.#block();
      return `(${parameters.join(', ')})\n${guard}\n${block}return ${this.#value('number')}${this.#pick(['', `, ${this.#all()}`])} end`;
    };
    return this.#scoped(body, false, hasVarargs);
  }

  /** A statement whose operands have any type, so it often raises an error that names a variable. */
  #mistake(): string {
    const any = (): string =>
      this.#variable(this.#pick(TYPES)) ?? this.#pick(['missing', 'holder.none', 'O']);
    return this.#pick([
      () => `return ${any()} ${this.#pick(['+', '^', '..', '<', '>='])} ${any()}`,
      () => `return ${this.#pick(['-', '#'])}${any()}`,
      () => `return ${any()}${this.#pick(['.a.b.c.d', '[1]', '()', ':m()', ':rep()'])}`,
      () => `${any()}[${any()}] = 1`,
      () => `for _ = ${any()}, 0, ${this.#pick(['1', '{}'])} do break end`,
      () => `for _ in ${any()} do break end`,
      () => `return {[${any()}] = 1}`,
      () => `error(${any()}, ${this.#draw(3)})`,
      () => 'return',
    ])();
  }

  #key(): string {
    return this.#pick(['1', '2', '4', '0.5', '"x"', 'long', 'true']);
  }

  #list(): string {
    const head = Array.from({ length: this.#draw(3) }, () => this.#value('any'));
    return [...head, ...(this.#draw(3) === 0 ? [] : [this.#all()])].join(', ');
  }

  /** An expression with any number of values. */
  #all(): string {
    return this.#deeper(
      [
        () => `(${this.#value('function')})(${this.#list()})`,
        () => `holder:add(${this.#list()})`,
        () => `old(${this.#list()})`,
        () => `many(${this.#draw(19)})`,
        () => (this.#hasVarargs ? '...' : 'nil'),
      ],
      'many(2)',
    );
  }

  #tableText(): string {
    const field = (): string => `${this.#pick(['', 'x = ', `[${this.#key()}] = `])}${this.#value('any')}`;
    const fields = Array.from({ length: this.#draw(4) }, field);
    return `{${[...fields, ...(this.#draw(2) === 0 ? [] : [this.#all()])].join(', ')}}`;
  }

  #condition(): string {
    const compared = (type: Type) => (): string =>
      `${this.#value(type)} ${this.#pick(['<', '<=', '>', '>=', '==', '~='])} ${this.#value(type)}`;
    return this.#deeper(
      [
        compared('number'),
        compared('text'),
        () => `O ${this.#pick(['<', '>=', '==', '~='])} setmetatable({}, M)`,
        () => `not (${this.#condition()})`,
        () => `${this.#condition()} ${this.#pick(['and', 'or'])} ${this.#condition()}`,
        () => this.#value('any'),
      ],
      'fuel % 3 == 0',
    );
  }

  #deeper(makers: readonly (() => string)[], leaf: string): string {
    if (this.#valueDepth >= MAX_DEPTH) return leaf;
    this.#valueDepth++;
    const text = this.#pick(makers)();
    this.#valueDepth--;
    return text;
  }

  #value(type: Type): string {
    const variable = this.#variable(type);
    if (variable !== undefined && this.#draw(3) === 0) return variable;
    const number = (): string => this.#value('number');
    const operator = (): string => this.#pick(['+', '-', '*', '/', '%', '^']);
    switch (type) {
      case 'number':
        return this.#deeper(
          [
            () => `(${number()} ${operator()} ${number()})`,
            () => `(${number()} + ${number()} - G * 2 + 1 - #holder:add().inner.list)`,
            () => `(O ${operator()} ${number()} + O[${this.#key()}] - O(1) + -O)`,
            () => `(- ${number()})`,
            () => `(#${this.#value(this.#pick(['text', 'table']))})`,
            () => `((${this.#value('function')})(${this.#list()}))`,
            () => `((${this.#condition()}) and ${number()} or ${number()})`,
            () => `down(${this.#pick([0, 1, 2, 3, 3, 3, 3, 5, 8, 200])})`,
          ],
          this.#pick(NUMBERS),
        );
      case 'text':
        return this.#deeper(
          [
            () => `(${this.#value('text')} .. ${number()} .. (O .. "x")):sub(-400)`,
            () => `(long .. ${this.#pick(TEXTS)})`,
            () => `tostring((${this.#value('any')}))`,
          ],
          this.#pick(TEXTS),
        );
      case 'table':
        return `(${this.#deeper([() => this.#tableText()], '{1, 2}')})`;
      case 'function':
        if (this.#blockDepth >= MAX_DEPTH) return variable ?? 'old';
        return this.#deeper([() => `function${this.#body()}`], variable ?? 'old');
      case 'any':
        return this.#deeper(
          [() => this.#value(this.#pick(TYPES)), () => `(${this.#condition()})`, () => `(${this.#all()})`],
          this.#pick(['nil', 'false', '1', '"a"']),
        );
    }
  }
}
