import { Box, Text } from 'ink';
import type { ReactNode } from 'react';
import { type Line, plain, type Tone, textOf } from '../../terminal/styled-text.ts';
import { targetLine } from '../../terminal/target-line.ts';
import { printable, shortenMiddle } from '../../terminal/terminal-text.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import type { Confirmation, Dialog as OpenDialog, Setup } from '../state/state.ts';
import { InputLine } from './input-line.tsx';
import { Row, Rows } from './row.tsx';
import { useGlyphs, useStyle } from './theme.ts';

/** A confirmation needs `fixedRows` besides its preview, and `nameRows` more in production. */
const limits = { widthMax: 76, linesPerSentence: 2, fixedRows: 11, nameRows: 3 } as const;

interface DialogProps {
  readonly dialog: OpenDialog | undefined;
  readonly size: { readonly columns: number; readonly rows: number };
  readonly setup: Setup;
  readonly clusterId: string;
  /** Whether there is unsaved input to return to if the dialog is canceled. */
  readonly hasDraft: boolean;
}

/** The open menu or confirmation dialog, centered over the screen. */
export function Dialog({ dialog, size, setup, clusterId, hasDraft }: DialogProps): ReactNode {
  const { focusBorder } = useGlyphs();
  const { color } = useStyle()('focus');
  if (dialog === undefined || dialog.type === 'help') return undefined;
  const width = Math.min(limits.widthMax, size.columns - 6);

  // A box needs a background to hide the content behind it. Ink ignores the unknown color "default", leaving the
  // terminal's own background.
  return (
    <Box
      position="absolute"
      width="100%"
      height={size.rows - 1}
      justifyContent="center"
      alignItems="center"
    >
      <Box
        flexDirection="column"
        maxWidth={width + 6}
        paddingX={2}
        borderStyle={focusBorder}
        borderColor={color}
        backgroundColor="default"
      >
        {dialog.type === 'confirm' ? (
          <ConfirmDialog
            {...dialog}
            setup={setup}
            clusterId={clusterId}
            hasDraft={hasDraft}
            width={width}
            rows={size.rows}
          />
        ) : (
          <Menu {...dialog} width={width} rows={size.rows - 5} />
        )}
      </Box>
    </Box>
  );
}

type MenuProps = Extract<OpenDialog, { chosen: number }> & Record<'width' | 'rows', number>;

function Menu({ type, choices, chosen, width, rows }: MenuProps): ReactNode {
  const { cursor } = useGlyphs();
  const from = Math.max(chosen + 1 - rows, 0);
  return (
    <>
      <Row line={plain(type === 'sort' ? 'Sort by' : 'Node actions', 'strong')} width={width} />
      {choices.length === 0 && <Text>no actions available</Text>}
      {choices.slice(from, from + rows).map((choice, at) => {
        const isChosen = from + at === chosen;
        const line = plain(
          `${isChosen ? cursor : ' '}${typeof choice === 'string' ? choice : choice.title} `,
        );
        return <Row key={at} line={line} width={width} inverse={isChosen} />;
      })}
    </>
  );
}

function ConfirmDialog(
  props: Confirmation &
    Pick<DialogProps, 'setup' | 'clusterId' | 'hasDraft'> &
    Record<'width' | 'rows', number>,
): ReactNode {
  const { change, preview, typed, choice, width, hasDraft } = props;
  const { charset, isProduction, clusterName, place = clusterName } = props.setup;
  const styleOf = useStyle();
  const sentence = (text: string, tone: Tone): ReactNode => (
    <Text key={text} {...styleOf(tone)}>
      {shortenMiddle(printable(text, charset), limits.linesPerSentence * width, charset)}
    </Text>
  );
  const room = props.rows - limits.fixedRows - (isProduction ? limits.nameRows : 0);
  const [verb] = change.title.split(' ');
  return (
    <>
      {sentence(`${change.title}?`, 'strong')}
      {sentence(`> ${change.command}`, 'strong')}
      {sentence(targetLine(place, props.clusterId), 'normal')}
      {change.previewCommand !== undefined &&
        preview === undefined &&
        sentence('checking the impact', 'dim')}
      <Rows
        lines={previewRows(preview ?? [], Math.max(room, 3), { width, charset })}
        width={width}
      />
      {isProduction && (
        <Box flexDirection="column" marginTop={1}>
          {sentence(`Production: type the cluster name, ${clusterName}`, 'bad')}
          <InputLine
            label="> "
            prompt={{ text: typed, cursor: typed.length, hint: '' }}
            width={width}
          />
        </Box>
      )}
      <Box marginTop={1} columnGap={2} flexWrap="wrap">
        <Text inverse={choice === 'cancel'}>[ {hasDraft ? 'Back' : 'Cancel'} ]</Text>
        <Text inverse={choice === 'confirm'}>[ {verb} ]</Text>
        {choice === 'required'
          ? sentence('Not saved yet: press Right, then Enter', 'bad')
          : sentence(
              isProduction ? '' : `${choice === 'confirm' ? '' : 'Right, then '}Enter confirms`,
              'dim',
            )}
      </Box>
    </>
  );
}

/** Fits a command's output in `room` rows. Keeps its last lines, which hold warnings and the summary. */
function previewRows(
  preview: readonly Line[],
  room: number,
  area: Parameters<typeof wrapSpans>[1],
): readonly Line[] {
  // Only the lines of a diff have several spans. Its unchanged lines are omitted first.
  const isContext = (line: Line): boolean => line.length > 1 && line.at(-1)?.tone === 'normal';
  const all = preview.length > room ? preview.filter((line) => !isContext(line)) : preview;
  const lines = all.toSpliced(room, all.length - 2 * room).flatMap((line) => {
    const isStyled = line.length > 1 || line[0]?.tone === 'bad';
    return wrapSpans(isStyled ? line : plain(textOf(line), 'warning'), area);
  });
  if (lines.length <= room) return lines;
  const gap = plain('(more lines not shown)', 'dim');
  return lines.toSpliced(Math.floor(0.7 * room) - 1, lines.length - room + 1, gap);
}
