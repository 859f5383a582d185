import { twoColumns } from '../../framework/help/layout.ts';
import { formatReplLine, translate } from './translate.ts';

const foreignLines = `KEYS a*; SCAN 0 MATCH a* COUNT 10; DBSIZE; MGET a b; MSET a 1 b 2
SET k v EX 10 NX; SETEX k 10 v; SETNX k v; GETSET k v; EXPIRE k 10; PERSIST k
RENAMENX a b; UNLINK a b; FLUSHALL; PING; INFO; MONITOR
get a --prefix --keys-only; del a --prefix; watch a --rev 7; endpoint health
endpoint status; kv get -recurse a/; kv put k v; kv delete -recurse a/; members
user get u; user grant-role u r; kubectl get nodes; describe k; config get-contexts
cat k; undo k; whoami`.split(/; |\n/);

function toTranslationRow(line: string): readonly [typed: string, meant: string] {
  const words = line.split(' ');
  const translation = translate(words) ?? { words };
  return [`${translation.caveat === undefined ? ' ' : '!'} ${line}`, formatReplLine(translation)];
}

/** The body of `mokv help other-tools`. */
export const otherToolsTopic = `The REPL ('mokv repl') accepts other tools' commands that have an exact mokv
equivalent, and shows the command it ran. Commands marked ! are destructive or
behave differently, so mokv only suggests the equivalent. Outside the REPL, it
always suggests the equivalent instead of running it.

${twoColumns(foreignLines.map(toTranslationRow), '    ')}
GET, SET, DEL, EXISTS, TTL, COPY, RENAME, WATCH and put are mokv's own commands:
a missing key is an error, RENAME replaces a key only with --overwrite, WATCH
prints changes, and 'del a b' deletes two keys, not a range.

mokv also suggests equivalents for flags such as -h HOST, -p PORT, -http-addr
and -ca-file. --endpoints, --cacert, --cert, --key and -w work as in etcdctl.
`;
