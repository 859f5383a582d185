export const cutOffNote = 'more names than are listed';

const bash = `# bash completion for mokv. Candidates come from 'mokv __complete'.
_mokv() {
  local line=\${COMP_LINE:0:COMP_POINT} cur='' kept='' then='' word rest
  local -a words
  # Split on whitespace only. bash also splits on : and =, which breaks endpoints, keys and --flag=value.
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=('')
  cur=\${words[\${#words[@]} - 1]}
  # bash replaces only the text after the last : or =.
  for word in : =; do
    if [[ $COMP_WORDBREAKS == *"$word"* && $cur == *"$word"* ]]; then
      rest=\${cur%"\${cur##*"$word"}"}
      ((\${#rest} > \${#kept})) && kept=$rest
    fi
  done
  COMPREPLY=()
  while IFS=$'\\t' read -r word rest; do
    # bash shows no descriptions. Completion types 37 and 42 would insert the note instead of listing it.
    [[ $rest == '${cutOffNote}' && $COMP_TYPE != 37 && $COMP_TYPE != 42 ]] && word+=" ($rest)"
    if [[ -z $then ]]; then then=$word; else COMPREPLY+=("\${word#"$kept"}"); fi
  done < <(mokv __complete -- "\${words[@]:1}" 2>/dev/null)
  case $then in
    :files) compopt -o default 2>/dev/null ;;
    :nospace) compopt -o nospace 2>/dev/null ;;
  esac
}
complete -F _mokv mokv
`;

const zsh = `#compdef mokv
# zsh completion for mokv. Candidates come from 'mokv __complete'.
# By default, zsh would put keys of the same size on one line, in reverse order.
zstyle ':completion:*:*:mokv:*' list-grouped false
_mokv() {
  local -a lines described
  local line word rest
  lines=("\${(@f)$(mokv __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ $lines[1] == :files ]]; then
    _files
    return
  fi
  for line in "\${(@)lines[2,-1]}"; do
    word=\${line%%$'\\t'*}
    [[ $line == *$'\\t'* ]] && rest=":\${line#*$'\\t'}" || rest=''
    described+=("\${word//:/\\\\:}$rest")
  done
  if [[ $lines[1] == :nospace ]]; then
    _describe -V mokv described -S ''
  else
    _describe -V mokv described
  fi
}
if [[ $funcstack[1] == _mokv ]]; then
  _mokv "$@"
else
  compdef _mokv mokv
fi
`;

const fish = `# fish completion for mokv. Candidates come from 'mokv __complete'.
function __mokv_complete
    set -l words (commandline -opc) (commandline -ct)
    set -l lines (mokv __complete -- $words[2..] 2>/dev/null)
    if test "$lines[1]" = ':files'
        __fish_complete_path (commandline -ct)
        return
    end
    printf '%s\\n' $lines[2..]
end
complete -c mokv -f -a '(__mokv_complete)'
`;

export const completionScripts = { bash, zsh, fish } as const;
