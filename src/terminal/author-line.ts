import type { Author } from '../client/kv-api.ts';
import { formatTime } from '../shared/text/quantity.ts';
import { jsonText } from '../shared/text/quoted.ts';
import { type Line, plain } from './styled-text.ts';

const noAuthor = 'no author: written by an older release, or copied from etcd';

/** Formats a change's time, user and note. The caller must escape the user name. */
export function authorLine(author: Author | undefined): Line {
  if (author === undefined) return plain(noAuthor, 'dim');
  const { user, timeMs, note } = author;
  return [
    ...plain(`${formatTime(timeMs)}  `, 'dim'),
    ...(user ? plain(user, 'name') : plain('(expiry)', 'dim')),
    ...(note ? plain(`  ${jsonText(note)}`) : []),
  ];
}
