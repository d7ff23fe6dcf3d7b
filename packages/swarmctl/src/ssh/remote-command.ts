// sshd gives a command to the user's login shell, which may be csh or fish. Single-quoted text without line breaks,
// backslashes or `!` means the same to all shells, so the script travels in base64.

/** BSD's csh refuses long words. */
const wordPattern = /.{1,1000}/g;

/** The empty line ends whatever the shell's startup files have printed. */
const decode = 'script=$(printf %s "$@" | base64 -d) || exit; echo';

const becomeRoot =
  'if [ "$(id -u)" -ne 0 ] && sudo -n true 2>/dev/null; ' +
  'then exec sudo -n env "SSH_CONNECTION=$SSH_CONNECTION" sh -c "$script"; fi';

/** A command line that runs `script` in `sh`. `asRoot`: as root if sudo needs no password, otherwise as the user. */
export function toRemoteCommand(script: string, { asRoot }: { readonly asRoot: boolean }): string {
  const steps = [decode, ...(asRoot ? [becomeRoot] : []), 'exec sh -c "$script"'];
  const words = Buffer.from(script).toString("base64").match(wordPattern) ?? [];
  return `exec sh -c '${steps.join("; ")}' sh ${words.join(" ")}`;
}
