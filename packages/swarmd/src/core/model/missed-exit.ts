/** The exit code of a container whose exit nobody observed. Docker Engine also uses it, for example after a power failure. */
export const missedExitCode = 255;
