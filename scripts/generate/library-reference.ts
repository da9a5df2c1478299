/**
 * Generates `docs/reference/library.md` from the declarations of the package's entry points.
 *
 * @module
 */
import { join } from 'node:path';
import * as ts from 'typescript/ast';
import { type Declaration, DeclarationReader } from './declaration-reader.ts';
import { codeBlock, commentParagraphs, isInternal, signatureOf, typeText } from './declaration-text.ts';

const ENTRIES = {
  'raftkv-tui': 'src/index.ts',
  'raftkv-tui/test': 'tools/try/test-store/entry/index.ts',
  'raftkv-tui/check': 'src/harness/check.ts',
};

const INTRODUCTION = [
  '# Library reference',
  '<!-- Generated from the declarations and their comments by `npm run docs`. -->',
  "This page lists each function and method with its signature, its result and its errors. The types that the signatures name come last. The package's `.d.ts` files also have the nested types. [The library](../develop/library.md) and [`startRedis()`](../develop/testing.md) have whole programs.",
];

const CHAPTERS = ['Functions', 'Objects', 'Errors', 'Constants', 'Types'] as const;

const MEMBERS_WITHOUT_INDEX = 6;

/** @param root the folder of the project */
export function libraryReference(root: string): string {
  const reader = new DeclarationReader();
  try {
    return `${new ReferencePage(reader).paragraphs(root).join('\n\n')}\n`;
  } finally {
    reader.close();
  }
}

const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replaceAll(' ', '-')
    .replace(/[^\w-]/g, '');

/** Without its first word, `type ClusterStatus` would have the same anchor as `Cluster.status`. */
function titleOf(declaration: Declaration): string {
  if (ts.isClassDeclaration(declaration.node)) return `class ${declaration.name}`;
  return isType(declaration) ? `type ${declaration.name}` : declaration.name;
}

const linkTo = (declaration: Declaration): string =>
  `[\`${declaration.name}\`](#${anchorOf(titleOf(declaration))})`;

const byName = (a: Declaration, b: Declaration): number => a.name.localeCompare(b.name, 'en');

const hasMethods = ({ node }: Declaration): boolean =>
  ts.isClassDeclaration(node) ||
  (ts.isInterfaceDeclaration(node) && [...node.members].some(ts.isMethodSignatureDeclaration));

const isType = ({ node }: Declaration): boolean =>
  ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node);

function chapterOf(declaration: Declaration): (typeof CHAPTERS)[number] {
  if (ts.isFunctionDeclaration(declaration.node)) return 'Functions';
  if (hasMethods(declaration)) return baseNameOf(declaration.node).endsWith('Error') ? 'Errors' : 'Objects';
  return isType(declaration) ? 'Types' : 'Constants';
}

/** Returns null for a constructor, and for a member that users cannot call or that another class declares. */
function publicNameOf(member: ts.Node): string | null {
  if (isInternal(member) || /^(?:private|protected|abstract|override) /.test(member.getText())) return null;
  const isNamed =
    ts.isMethodDeclaration(member) ||
    ts.isMethodSignatureDeclaration(member) ||
    ts.isPropertyDeclaration(member) ||
    ts.isPropertySignatureDeclaration(member) ||
    ts.isGetAccessorDeclaration(member);
  return isNamed && !ts.isPrivateIdentifier(member.name) ? member.name.getText() : null;
}

class ReferencePage {
  readonly #reader: DeclarationReader;
  /** The exports, and the types that their signatures name. It grows while the sections are written. */
  readonly #listed = new Map<string, Declaration>();

  constructor(reader: DeclarationReader) {
    this.#reader = reader;
  }

  paragraphs(root: string): readonly string[] {
    const index = Object.entries(ENTRIES).map(([entry, file]) => {
      const values = this.#reader.valuesOf(join(root, file));
      for (const value of values) this.#listed.set(value.name, value);
      return `| \`${entry}\` | ${values.toSorted(byName).map(linkTo).join(', ')} |`;
    });
    const sections = Array.from(this.#listed.values(), declaration => ({
      ...declaration,
      paragraphs: [`### ${titleOf(declaration)}`, ...this.#section(declaration)],
    })).sort(byName);
    return [
      ...INTRODUCTION,
      ['| import from | exports |', '|---|---|', ...index].join('\n'),
      ...CHAPTERS.flatMap(chapter => [
        `## ${chapter}`,
        ...sections.filter(section => chapterOf(section) === chapter).flatMap(section => section.paragraphs),
      ]),
    ];
  }

  #section(declaration: Declaration): readonly string[] {
    const { name, node } = declaration;
    if (hasMethods(declaration)) {
      const members = this.#membersOf(declaration);
      const index = members.map(member => `[\`${member.name}\`](#${anchorOf(name + member.name)})`);
      return [
        ...commentParagraphs(node),
        ...(members.length > MEMBERS_WITHOUT_INDEX ? [index.join(', ')] : []),
        ...members.flatMap(member => [`#### ${name}.${member.name}`, ...this.#entry(member)]),
      ];
    }
    if (!isType(declaration)) return this.#entry(declaration);
    const clauses = ts.isInterfaceDeclaration(node) ? [...(node.heritageClauses ?? [])] : [];
    const bases = this.#list(clauses.map(clause => clause.getText()).join(' '), declaration.file);
    return [...commentParagraphs(node), codeBlock(typeText(node)), ...bases];
  }

  #membersOf({ node, file }: Declaration): readonly Declaration[] {
    if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return [];
    const own = [...node.members].flatMap(member => {
      const name = publicNameOf(member);
      return name === null ? [] : [{ name, file, node: member }];
    });
    const base = this.#reader.find(baseNameOf(node), file);
    const inherited = base === null ? [] : this.#membersOf(base);
    return [...own, ...inherited].sort(byName);
  }

  /** Returns a signature with its comment. */
  #entry({ name, node, file }: Declaration): readonly string[] {
    const signature = signatureOf(name, node);
    return [codeBlock(signature), ...commentParagraphs(node), ...this.#list(signature, file)];
  }

  /**
   * Adds the types that some code names to the page, and returns the paragraph that links to them.
   * @throws Error if two types have one name, because the page would show only one of them
   */
  #list(code: string, file: string): readonly string[] {
    const typeNames = new Set(code.match(/\b[A-Z][a-z]\w*/g));
    const types = [...typeNames].flatMap(typeName => this.#reader.find(typeName, file) ?? []);
    for (const type of types) {
      const other = this.#listed.get(type.name)?.file ?? type.file;
      if (other !== type.file) throw new Error(`${other} and ${type.file} both declare ${type.name}`);
      this.#listed.set(type.name, type);
    }
    return types.length === 0 ? [] : [`See ${types.map(linkTo).join(', ')}.`];
  }
}

/** Returns the name of the class that a class extends, or an empty string. */
function baseNameOf(node: ts.Node): string {
  const clause = ts.isClassDeclaration(node) ? node.heritageClauses?.[0] : undefined;
  return /^extends (\w+)/.exec(clause?.getText() ?? '')?.[1] ?? '';
}
