// Generates src/api/gen/{messages,etcd}.{js,d.ts} from proto/**/*.proto. With --check, writes nothing and fails if the
// committed files are out of date. protobufjs encodes a small message in 0.1-0.5 µs, compared with 1.7-3.7 µs for
// protobuf-es and ts-proto.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const protos = [
  'proto/kv.proto',
  'proto/mokv/v1/kv.proto',
  'proto/mokv/v1/cluster.proto',
  'proto/mokv/v1/access.proto',
  'proto/mokv/v1/gossip.proto',
  'proto/mokv/v1/invitations.proto',
  'proto/mokv/v1/log.proto',
  'proto/mokv/v1/forwarding.proto',
  'proto/grpc/health/v1/health.proto',
  'proto/grpc/reflection/v1/reflection.proto',
  'proto/google/rpc/status.proto',
];
/** The etcd protos compile to a separate module that only the server loads. */
const etcdProtos = readdirSync('proto/etcd')
  .sort()
  .map((file) => `proto/etcd/${file}`);
const outputs = ['messages.js', 'messages.d.ts', 'etcd.js', 'etcd.d.ts'];
const genDir = 'src/api/gen';
const notice = '// Generated from proto/ by `npm run gen`. Do not edit.\n';

function generate(dir: string): void {
  generateModule(join(dir, 'messages'), protos, (code) => code);
  generateModule(join(dir, 'etcd'), ['--no-create', ...etcdProtos], withExactIds);
}

function generateModule(path: string, args: string[], adapt: (code: string) => string): void {
  const js = `${path}.js`;
  const dts = `${path}.d.ts`;
  const pbjsFlags =
    '-t scripts/pbjs-target.ts -w esm --dependency protobufjs/minimal.js --force-number --no-delimited --no-verify --no-convert --no-typeurl --no-service';
  run('pbjs', [...pbjsFlags.split(' '), '-p', 'proto', '-o', js, ...args]);
  const code = readFileSync(js, 'utf8')
    // Keep every member of a oneof that was sent, so that a request with two of them is rejected, not half applied.
    .replaceAll(/^ *message\.\w+ = "\w+";\n/gm, '')
    // Unknown fields are never kept.
    .replaceAll(
      /^( *)if \((!reader\.discardUnknown|message\.\$unknowns).*\n.*\n.*\n(\1\}\n)?/gm,
      '',
    )
    .replaceAll(/^ *(let start = reader\.pos;|\* .*\$unknowns.*)\n/gm, '')
    // Default 64-bit fields to 0. Otherwise, the default is a truthy object whenever `long` is installed.
    .replaceAll(/\$util\.Long \? \$util\.Long\.fromBits\(0, ?0, ?(true|false)\) : 0/g, '0');
  writeFileSync(js, notice + adapt(withTwoTypes(code)));
  run('pbts', ['-o', dts, js]);
  const types = readFileSync(dts, 'utf8').replace(/^import Long = .*\n/m, '');
  writeFileSync(dts, notice + types);
}

/**
 * Leaves two types for each message in the comments that pbts reads: `IName` to encode, and `Name` as decoded. pbjs
 * declares four, which would double the size of the library's declarations.
 */
function withTwoTypes(code: string): string {
  const comment = /^ *\/\*\*\n(?: *\* .*\n)+ *\*\/\n\n?/gm;
  return code
    .replaceAll(comment, (text) => (/@augments|shape of a/i.test(text) ? '' : text))
    .replaceAll(/^ *\* @type \{\{\n[\s\S]*?\}\}\n| & [\w.]+\$Shape/gm, '')
    .replaceAll(
      /^( *\* )@typedef \{Object\} (.*)\.(\w+)\.\$Properties/gm,
      '$1@memberof $2\n$1@interface I$3',
    )
    .replaceAll(/(\w+)\.\$Properties/g, 'I$1');
}

/**
 * Patches etcd's ID fields to use bigint, which protobufjs does not support, because IDs use all 64 bits. Other integer
 * fields remain numbers.
 */
function withExactIds(code: string): string {
  const id = '(?:ID|lease|watchId|clusterId|memberId|memberID|targetID|leader)\\b';
  const all = (pattern: string): RegExp => new RegExp(pattern, 'g');
  const exact = code
    .replaceAll(all(`\\{number([|\\w]*\\} \\[?${id})`), '{bigint$1')
    .replaceAll(all(`(\\.prototype\\.${id} = 0);`), '$1n;')
    .replaceAll(all(`int64\\((message\\.${id})\\)`), 'int64(toLong($1))')
    .replaceAll(all(`(message\\.${id} = )reader\\.int64\\(\\)`), '$1readInt64(reader)')
    .replaceAll(all(`(message\\.${id} = )reader\\.uint64\\(\\)`), '$1readUint64(reader)')
    .replaceAll(/reader\.u?int64\(\)/g, 'Number(readInt64(reader))');
  return `import { toLong, readInt64, readUint64 } from '../int64.ts';\n${exact}`;
}

function run(tool: string, args: string[]): void {
  execFileSync(process.execPath, [`node_modules/protobufjs-cli/bin/${tool}`, ...args], {
    stdio: ['ignore', 'inherit', 'inherit'],
  });
}

if (process.argv.includes('--check')) {
  const dir = mkdtempSync(join(tmpdir(), 'mokv-gen-'));
  generate(dir);
  const stale = outputs.filter(
    (file) => readFileSync(join(dir, file), 'utf8') !== readFileSync(join(genDir, file), 'utf8'),
  );
  rmSync(dir, { recursive: true });
  if (stale.length > 0) {
    process.stderr.write(`${genDir}/${stale.join(', ')} is stale: run 'npm run gen'\n`);
    process.exit(1);
  }
} else {
  generate(genDir);
}
