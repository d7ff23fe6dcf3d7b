// The shell scripts delegate to `swarmctl __complete`, so they do not change when commands do. It prints one candidate
// per line, optionally followed by a tab and a description. Nodes choose their own names, so candidates must be quoted.
// zsh and fish do that automatically, but bash does not.

const bash = `# bash completion for swarmctl: source <(swarmctl completion bash)
_swarmctl() {
  local line="\${COMP_LINE:0:COMP_POINT}" typed candidate mark prefix before="" _
  local -a words
  # Bash also splits words at = and :, so split the line again at whitespace only.
  # Without -r, so that the backslashes of an earlier completion are removed.
  read -a words <<<"$line"
  [[ $line == *[[:space:]] && $line != *\\\\[[:space:]] ]] && words+=("")
  # The Bash 3.2 of macOS has no negative subscripts.
  typed="\${words[\${#words[@]}-1]}"
  # Strip the part of the word that bash treats as earlier words.
  for mark in = :; do
    [[ $COMP_WORDBREAKS == *$mark* ]] || continue
    prefix="\${typed%"\${typed##*$mark}"}"
    (( \${#prefix} > \${#before} )) && before="$prefix"
  done
  COMPREPLY=()
  while IFS=$'\\t' read -r candidate _; do
    [[ $candidate == "$typed"* ]] || continue
    candidate="\${candidate#"$before"}"
    [[ $candidate == *[^[:alnum:]_.,:=/@%+-]* ]] && printf -v candidate %q "$candidate"
    COMPREPLY+=("$candidate")
  done < <("\${words[0]}" __complete "\${words[@]:1}" 2>/dev/null)
  # Add no space after =, because a value follows.
  if [[ \${COMPREPLY[0]} == *= ]]; then compopt -o nospace 2>/dev/null; fi
}
complete -F _swarmctl swarmctl
`;

const zsh = `#compdef swarmctl
# zsh completion for swarmctl: source <(swarmctl completion zsh)
_swarmctl() {
  local -a candidates
  local line name
  for line in "\${(@f)$("\${words[1]}" __complete "\${(@Q)words[2,CURRENT]}" 2>/dev/null)}"; do
    [[ -z $line ]] && continue
    name="\${line%%$'\\t'*}"
    candidates+=("\${\${name//\\\\/\\\\\\\\}//:/\\\\:}\${line#"$name"}")
  done
  candidates=("\${(@)candidates/$'\\t'/:}")
  _describe 'swarmctl' candidates
}
# When autoloaded from $fpath, this file runs as the first completion.
if [[ "\${funcstack[1]}" == _swarmctl ]]; then _swarmctl "$@"; else compdef _swarmctl swarmctl; fi
`;

const fish = `# fish completion for swarmctl: swarmctl completion fish | source
function __swarmctl_complete
  set -l words (commandline -opc)
  set -l current (commandline -ct | string unescape)
  $words[1] __complete $words[2..-1] "$current" 2>/dev/null
end
complete --command swarmctl --no-files --arguments '(__swarmctl_complete)'
`;

/** A script for each shell, by its name. */
export const completionScripts: Readonly<Record<string, string>> = { bash, zsh, fish };
