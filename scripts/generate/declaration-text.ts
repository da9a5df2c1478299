/**
 * Turns a declaration into Markdown: its signature, and its documentation comment.
 *
 * @module
 */
import * as ts from 'typescript/ast';

export const codeBlock = (text: string, language = 'ts'): string => `\`\`\`${language}\n${text}\n\`\`\``;

const oneLine = (text: string): string => text.replace(/\s+/g, ' ').trim();

/** Returns the documentation comment before a node, without its stars. */
function commentOf(node: ts.Node): string {
  const before = node.getSourceFile().text.slice(node.pos, node.getStart());
  const comment = [...before.matchAll(/\/\*\*(.*?)\*\//gs)].at(-1)?.[1] ?? '';
  return comment.includes('@module') ? '' : comment.replace(/^ *\* ?/gm, '');
}

export const isInternal = (node: ts.Node): boolean => commentOf(node).includes('@internal');

/** Returns the paragraphs of a node's comment: the description, the parameters, the errors and the examples. */
export function commentParagraphs(node: ts.Node): readonly string[] {
  const [description = '', ...tags] = commentOf(node).split(/(?=@(?:example|param|returns|throws)\b)/);
  const tagged = (tag: string): readonly string[] =>
    tags.filter(text => text.startsWith(tag)).map(text => text.slice(tag.length).trim());
  return [
    ...description.split('\n\n').map(oneLine),
    ...tagged('@param').map(text => oneLine(text).replace(/^\w+/, '**`$&`:**')),
    ...tagged('@returns').map(text => `**Result:** ${oneLine(text)}`),
    ...tagged('@throws').map(text => `**Errors:** ${oneLine(text)}`),
    ...tagged('@example').map(text => codeBlock(text, 'js')),
  ].filter(paragraph => paragraph !== '');
}

/** A parameter that the function destructures has no name of its own. */
function parameterText(parameter: ts.ParameterDeclaration): string {
  const text = parameter.getText();
  return ts.isIdentifier(parameter.name) ? text : text.replace(parameter.name.getText(), 'options');
}

/** Returns the signature of a function, a method, a property or a constant. */
export function signatureOf(name: string, node: ts.Node): string {
  if (ts.isVariableStatement(node)) {
    const [variable] = node.declarationList.declarations;
    const value = variable?.initializer;
    if (value !== undefined && ts.isArrowFunction(value)) return signatureOf(name, value);
    return variable?.type === undefined
      ? `${name} = ${value?.getText()}`
      : `${name}: ${variable.type.getText()}`;
  }
  const isTypedProperty = ts.isPropertyDeclaration(node) && node.type !== undefined;
  if (isTypedProperty || ts.isGetAccessorDeclaration(node))
    return oneLine(`readonly ${name}: ${node.type?.getText()}`);
  const isCallable =
    ts.isFunctionDeclaration(node) ||
    ts.isArrowFunction(node) ||
    ts.isMethodDeclaration(node) ||
    ts.isMethodSignatureDeclaration(node);
  if (!isCallable) return oneLine(node.getText()).replace(/;$/, '');
  return oneLine(`${name}(${[...node.parameters].map(parameterText).join(', ')}): ${node.type?.getText()}`);
}

/** Returns the source of a type, with the comments of its fields and without its internal fields. */
export function typeText(node: ts.Node): string {
  const internal = ts.isInterfaceDeclaration(node) ? [...node.members].filter(isInternal) : [];
  const whole = node.getText().replace(/^export /, '');
  return internal.reduce((text, member) => text.replace(member.getFullText(), ''), whole);
}
