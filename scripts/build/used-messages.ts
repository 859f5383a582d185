import { type Plugin, rolldown } from 'rolldown';

/**
 * Strips unused generated codecs, since a client only encodes requests and decodes responses. The bundler cannot
 * tree-shake them, because they are properties of a single object.
 */
export function usedMessages(entry: string): Plugin {
  return {
    name: 'used-messages',
    transform: {
      filter: { id: messagesFile },
      handler: async (code) => removeUnusedCodecs(code, await findUsedCodecs(entry)),
    },
  };
}

const messagesFile = /\/gen\/messages\.js$/;

/** Matches a codec reference such as `api.GetRequest.encode`. */
const codecName = /\b(?:api|mokv|google|grpc)(?:\.\w+)+\.(?:encode|decode)\b/g;

/** Matches a generated codec, including the doc comment that identifies its message type. */
const codec =
  /^ *\/\*\*(?:(?!\*\/)[\s\S])*@memberof (\S+)\n(?:(?!\*\/)[\s\S])*\*\/\n( *)\w+\.(encode|decode|create) = function[\s\S]*?^\2\};\n/gm;

/** Matches an entire message definition, including its enums. */
const message =
  /^( *)\w+\.\w+ = \(function\(\) \{\n\n *\/\*\*\n *\* Properties of [\s\S]*?^\1\}\)\(\);\n/gm;

function removeUnusedCodecs(code: string, roots: readonly string[]): string {
  const codecs = new Map(
    [...code.matchAll(codec)].map(([text, type, , name]) => [`${type}.${name}`, text]),
  );
  const used = new Set(roots);
  // Iterating over a Set also visits names added during the loop, so this finds transitive dependencies too.
  for (const name of used) {
    for (const [inner] of codecs.get(name)?.matchAll(codecName) ?? []) used.add(inner);
  }
  return code
    .replaceAll(codec, (text, type: string, _indent, name: string) =>
      used.has(`${type}.${name}`) ? text : '',
    )
    .replaceAll(message, (text) =>
      /\.\w+ = \(?function/.test(text.slice(text.indexOf('{'))) ? text : '',
    );
}

/** Finds the codecs that an entry point's bundle references, directly or through a method table. */
async function findUsedCodecs(entry: string): Promise<string[]> {
  const bundle = await rolldown({
    input: entry,
    platform: 'node',
    external: [/^[^./]/, messagesFile],
  });
  const { output } = await bundle.generate({ format: 'es', codeSplitting: false });
  const { code } = output[0];
  const methods = code.matchAll(/"\/[\w.]+\/\w+",\s*([\w.]+),\s*([\w.]+)/g);
  return [
    ...[...code.matchAll(codecName)].map(([name]) => name),
    ...[...methods].flatMap(([, request, response]) => [`${request}.encode`, `${response}.decode`]),
  ];
}
