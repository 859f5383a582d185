import { Box, Text } from 'ink';
import type { ReactNode } from 'react';
import { plain } from '../../terminal/styled-text.ts';
import type { Confirmation, DashboardState, Dialog as OpenDialog } from '../state/state.ts';
import { confirmationText, dialogWidth } from './confirmation-text.ts';
import { InputLine } from './input-line.tsx';
import { Row, Rows } from './row.tsx';
import { useGlyphs, useStyle } from './theme.ts';

/** The open menu or confirmation dialog, centered over the screen. */
export function Dialog({ state }: { readonly state: DashboardState }): ReactNode {
  const { focusBorder } = useGlyphs();
  const { color } = useStyle()('focus');
  const { dialog, size } = state.ui;
  if (dialog === undefined || dialog.type === 'help') return undefined;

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
        maxWidth={dialogWidth(state) + 6}
        paddingX={2}
        borderStyle={focusBorder}
        borderColor={color}
        backgroundColor="default"
      >
        {dialog.type === 'confirm' ? (
          <ConfirmDialog state={state} dialog={dialog} />
        ) : (
          <Menu {...dialog} width={dialogWidth(state)} rows={size.rows - 5} />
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

function ConfirmDialog({
  state,
  dialog,
}: {
  readonly state: DashboardState;
  readonly dialog: Confirmation;
}): ReactNode {
  const { offers, offered, typed, choice } = dialog;
  const { isProduction, clusterName } = state.setup;
  const { heading, body, width } = confirmationText(state, dialog);
  const advice =
    choice === 'required'
      ? plain('Not saved yet: press Right, then Enter', 'bad')
      : plain(choice === 'confirm' ? 'Enter confirms' : 'Right, then Enter', 'dim');
  return (
    <>
      <Rows lines={[...heading, ...body]} width={width} />
      {isProduction && (
        <Box flexDirection="column" marginTop={1}>
          <Row
            line={plain(`Production: type the cluster name, ${clusterName}`, 'bad')}
            width={width}
          />
          <InputLine
            label="> "
            prompt={{ text: typed, cursor: typed.length, hint: '' }}
            width={width}
          />
        </Box>
      )}
      <Box marginTop={1} columnGap={2} flexWrap="wrap" minWidth={width}>
        <Text inverse={choice === 'cancel'}>[ {state.ui.prompt ? 'Back' : 'Cancel'} ]</Text>
        {offers.map(({ change }, at) => (
          <Text key={at} inverse={choice === 'confirm' && at === Math.max(offered, 0)}>
            [ {change.button ?? change.title.split(' ')[0]} ]
          </Text>
        ))}
        {!isProduction && <Row line={advice} width={width} />}
      </Box>
    </>
  );
}
