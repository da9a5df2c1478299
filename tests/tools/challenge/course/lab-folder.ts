/**
 * Writes folders in the layouts of MIT's course, with a wrapper around etcd's Raft library in place of a student's solution.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Debian's package golang-etcd-server-dev puts the library and its dependencies here. */
const DEBIAN = '/usr/share/gocode/src';
const WRAPPER = fileURLToPath(
  new URL('../../../../tests/tools/challenge/course/etcd-wrapper.go', import.meta.url),
);

export const canBuildLabs =
  existsSync(join(DEBIAN, 'go.etcd.io/etcd/raft')) && spawnSync('go', ['version']).status === 0;

export function writeFiles(folder: string, files: Readonly<Record<string, string | Buffer>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Writes the library as one module without dependencies. */
export function writeLibrary(folder: string): void {
  const packages = ['', '/raftpb', '/quorum', '/tracker', '/confchange'].map(name => [
    `go.etcd.io/etcd/raft${name}`,
    `raft${name}`,
  ]);
  for (const [from = '', to] of [...packages, ['github.com/gogo/protobuf/proto', 'proto']])
    for (const name of readdirSync(join(DEBIAN, from)).filter(one => /(?<!_test)\.go$/.test(one))) {
      const text = readFileSync(join(DEBIAN, from, name), 'utf8')
        .replace('proto.ProtoPackageIs', 'proto.GoGoProtoPackageIs')
        .replace(/^\s*_ "github.com\/gogo\/protobuf\/gogoproto"$/m, '')
        .replace(/"github.com\/go(?:go|lang)\/protobuf\/proto"/, '"go.etcd.io/etcd/proto"');
      writeFiles(folder, { [`${to}/${name}`]: text });
    }
  writeFiles(folder, { 'go.mod': 'module go.etcd.io/etcd\n\ngo 1.15\n' });
}

export type Edit = readonly [from: string, to: string];

interface LabOptions {
  readonly layout: 'raft' | 'raft1';
  /** The folder that `writeLibrary` has written. */
  readonly library: string;
  readonly edits?: readonly Edit[];
  readonly go?: string;
}

/** The tester's files only have to be recognised. They must not be compiled. */
export function writeLab(folder: string, { layout, library, edits = [], go = '1.15' }: LabOptions): string {
  const wrapper = edits.reduce(
    (text, [from, to]) => {
      if (!text.includes(from)) throw new Error(`the wrapper has no ${from}`);
      return text.replace(from, to);
    },
    readFileSync(WRAPPER, 'utf8'),
  );
  const goMod = (name: string): string =>
    `module ${name}\n\ngo ${go}\n\nrequire go.etcd.io/etcd v0.0.0\n\nreplace go.etcd.io/etcd => ${library}\n`;
  if (layout === 'raft1')
    return writeFiles(folder, {
      'src/go.mod': goMod('6.5840'),
      'src/raft1/raft.go': wrapper,
      'src/raft1/server.go': 'package raft\n\ntype rfsrv struct{ missing Missing }\n',
      'src/raft1/raft_test.go': 'not Go',
    });
  const old = wrapper
    .replace(/\t"6\.5840\/(?:raftapi|tester1)"/g, '')
    .replace(/\b(?:raftapi|tester)\./g, '')
    .replaceAll('6.5840', '6.824');
  return writeFiles(folder, {
    'src/go.mod': goMod('6.824'),
    'src/raft/raft.go': old,
    'src/raft/apply.go':
      'package raft\n\ntype ApplyMsg struct {\n\tCommand interface{}\n\tSnapshot []byte\n\tCommandValid, SnapshotValid bool\n\tCommandIndex, SnapshotIndex, SnapshotTerm int\n}\n',
    'src/raft/persister.go': 'package raft\n\ntype Persister struct{ missing Missing }\n',
    'src/raft/config.go':
      'package raft\n\nimport (\n\t"strings"\n\t"6.824/labrpc"\n)\n\nvar net = labrpc.MakeNetwork()\n\nfunc shout(text string) string { return strings.ToUpper(text) }\n',
  });
}
