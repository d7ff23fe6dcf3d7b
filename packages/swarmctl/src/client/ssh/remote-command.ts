// sshd passes a command to the user's login shell, which may be csh or fish. Single-quoted text without line breaks,
// backslashes or `!` means the same in every shell, so the script is sent as base64.

/** BSD's csh rejects long words. */
const wordPattern = /.{1,1000}/g;

/** The `echo` terminates any partial line that the shell's startup files have printed. */
const decode = 'script=$(printf %s "$@" | base64 -d) || exit; echo';

const becomeRoot =
  'if [ "$(id -u)" -ne 0 ] && sudo -n true 2>/dev/null; ' +
  'then exec sudo -n env "SSH_CONNECTION=$SSH_CONNECTION" sh -c "$script"; fi';

/** Builds a command line that runs `script` in `sh`. With `asRoot`, it uses sudo if no password is required. */
export function toRemoteCommand(script: string, { asRoot }: { readonly asRoot: boolean }): string {
  const steps = [decode, ...(asRoot ? [becomeRoot] : []), 'exec sh -c "$script"'];
  const words = Buffer.from(script).toString("base64").match(wordPattern) ?? [];
  return `exec sh -c '${steps.join("; ")}' sh ${words.join(" ")}`;
}
