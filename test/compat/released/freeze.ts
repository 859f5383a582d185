// Replaces interface.txt with this checkout's interface. Run it on the commit of a release, after `npm run build`.
import { writeFileSync } from 'node:fs';
import { declaredInterface } from '../../support/released/declared-interface.ts';
import { formatList, listFile } from '../../support/released/list.ts';
import { servedMetrics } from '../../support/released/served-metrics.ts';

const sections = { ...(await declaredInterface()), metrics: await servedMetrics() };
writeFileSync(listFile, formatList(sections));
